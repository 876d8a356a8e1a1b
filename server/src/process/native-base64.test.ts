import { expect, it } from "vitest";
import "./native-base64.js";

interface Base64 {
  toBase64(options?: object): string;
  setFromBase64(text: string): { readonly read: number; readonly written: number };
}

/** Newer versions of Node.js have these methods, and their types. */
const methods = (bytes: Uint8Array): Base64 => bytes as unknown as Base64;

it("writes and reads base64 as the standard has it", () => {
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
