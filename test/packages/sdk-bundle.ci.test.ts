import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { connect } from "#sdk";

const entryPoints = ["", "/grpc-resolver", "/openfeature", "/opentelemetry"].map((path) => `quorate${path}`);

/** Runs a program in a new process, and returns what it prints. */
async function outputOf(program: string, ...flags: string[]): Promise<string> {
  const args = [...flags, "-e", program];
  return (await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname })).stdout;
}

it.each(entryPoints)("import of %s loads no separate module of the SDK or of protobuf-es", async (name) => {
  const program = `import("${name}").then(() => {
    const session = new (require("node:inspector").Session)();
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => console.log(params.url));
    session.post("Debugger.enable");
  })`;
  const loaded = (await outputOf(program)).split("\n");
  expect(loaded).toContainEqual(expect.stringContaining("/dist/sdk/"));
  expect(loaded.filter((url) => /\.ts$|\/@bufbuild\//.test(url))).toEqual([]);
});

it.each(entryPoints)("the bundle of %s exports the names of its source", async (name) => {
  const namesOf = async (specifier: string): Promise<string[]> =>
    JSON.parse(
      await outputOf(`import("${specifier}").then((all) => console.log(JSON.stringify(Object.keys(all))))`),
    );
  const [bundled, source] = await Promise.all([name, name.replace("quorate", "#sdk")].map(namesOf));
  expect(bundled.filter((each) => !["default", "module.exports", "__esModule"].includes(each))).toEqual(
    source,
  );
});

it.each(entryPoints)("a transpiler does not copy %s, so a test can spy on it", async (name) => {
  expect(await outputOf(`process.stdout.write(String(require("${name}").__esModule))`)).toBe("true");
});

it.each(["await import", "require"])("a stack trace names the function and its source: %s", async (load) => {
  const program = `(async () => {
    const { connect } = ${load}("quorate");
    await connect("no:where").catch(({ stack }) => console.log(stack));
  })()`;
  expect(await outputOf(program)).toMatch(/at connect \(/);
  expect(await outputOf(program, "--enable-source-maps")).toMatch(
    /at connect \(.*dist.sdk.sdk.src.client.connect\.ts:\d+/,
  );
});

it("tests with real servers import the bundle", async () => {
  const stack = await connect("no:where").catch((error) => error.stack);
  expect(stack).toMatch(/dist.sdk.[\w-]+\.js:/);
});
