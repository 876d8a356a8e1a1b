// Plugins of the bundler that write the files beside the code.
import { readFileSync } from "node:fs";

const read = (path) => readFileSync(new URL(`../${path}`, import.meta.url), "utf8");
const json = (value) => `${JSON.stringify(value, null, 2)}\n`;
const root = JSON.parse(read("package.json"));

/** Emits files, which `files` returns as an object that maps their names to their contents. */
function emitting(files) {
  return {
    name: "emitted-files",
    generateBundle() {
      for (const [fileName, source] of Object.entries(files()))
        this.emitFile({ type: "asset", fileName, source });
    },
  };
}

/** Declares the version and the module format of a folder. */
export function manifest(type) {
  return emitting(() => ({ "package.json": json({ version: root.version, type }) }));
}

/** Makes the SDK's folder the package `@quorate/sdk`, with these entry points and no native code. */
export function sdkPackage(entries) {
  const shared = ["version", "license", "repository", "engines", "publishConfig", "dependencies"];
  const fields = [...shared, "peerDependencies", "peerDependenciesMeta"].map((name) => [name, root[name]]);
  const exports = entries.map((name) => [name === "index" ? "." : `./${name}`, `./${name}.js`]);
  return emitting(() => ({
    "package.json": json({
      name: "@quorate/sdk",
      description: "The Quorate client: keys, watches, leases, locks and leader election.",
      type: "commonjs",
      main: "./index.js",
      exports: Object.fromEntries(exports),
      ...Object.fromEntries(fields),
    }),
    "README.md": read("sdk/README.md"),
    "CHANGELOG.md": read("CHANGELOG.md"),
    LICENSE: read("LICENSE"),
  }));
}

/** Joins the console's stylesheets in this order, so that later rules take precedence. */
export function consoleStyles() {
  const sheets = "base controls texts frame lists cluster keys coordination dialogs phones".split(" ");
  return emitting(() => ({
    "console.css": sheets.map((name) => read(`server/console/styles/${name}.css`)).join("\n"),
  }));
}
