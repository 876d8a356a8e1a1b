import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import "./native-base64.js";

interface Base64 {
  toBase64(options?: object): string;
  setFromBase64(text: string): { readonly read: number; readonly written: number };
}

/** Newer versions of Node.js have these methods, and their types. */
const methods = (bytes: Uint8Array): Base64 => bytes as unknown as Base64;

it("encodes and decodes standard base64", () => {
  const bytes = Uint8Array.from([0, 250, 255, 7]);
  const url = { alphabet: "base64url" };
  const texts = [{}, { omitPadding: true }, url, { ...url, omitPadding: true }].map((options) =>
    methods(bytes).toBase64(options),
  );
  expect(texts).toEqual(["APr/Bw==", "APr/Bw", "APr_Bw==", "APr_Bw"]);
  const target = new Uint8Array(4);
  expect(methods(target).setFromBase64("APr/Bw==")).toEqual({ read: 8, written: 4 });
  expect(target).toEqual(bytes);
});

it("defines the methods that protobuf-es uses", () => {
  // In a new process, since protobuf-es looks for the methods once, when it is loaded.
  const program = `for (const name of ["toBase64", "setFromBase64"])
      Uint8Array.prototype[name] = () => (console.log(name), { read: 4, written: 3 });
    const { base64Decode, base64Encode } = await import("@bufbuild/protobuf/wire");
    base64Encode(new Uint8Array(3));
    base64Decode("AAAA");`;
  const options = { cwd: import.meta.dirname, encoding: "utf8" } as const;
  const called = execFileSync(process.execPath, ["--input-type=module", "-e", program], options);
  expect(called).toBe("toBase64\nsetFromBase64\n");
});
