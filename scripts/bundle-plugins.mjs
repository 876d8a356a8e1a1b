// Bundler plugins. Most keep rarely used code out of the CLI's main bundle, which is loaded on every
// invocation.
import * as etcd from "../proto/dist/etcd.js";
import * as proto from "../proto/dist/index.js";

/** The exports of the descriptor modules. Quorate's and etcd's service names do not collide. */
const exported = new Map([...Object.entries(etcd), ...Object.entries(proto)]);
const filesOf = (module) =>
  Object.entries(module).flatMap(([name, { kind }]) => (kind === "file" ? [name] : []));

/** Gives a path forward slashes, which the patterns below expect and which are valid on Windows too. */
export const withSlashes = (path = "") => path.replaceAll("\\", "/");

/** The relative path of the chunk that contains the protobuf library and all descriptors. */
const library = "./protobuf.js";

/**
 * Moves the protobuf descriptors and library into a lazily loaded file. Building the descriptors takes a
 * tenth of a short command's run time, and only messages with unknown fields need them.
 */
export const descriptorsApart = {
  name: "descriptors-apart",
  resolveId(id, importer) {
    if (id === library) return { id, external: true };
    return id === "@bufbuild/protobuf" && withSlashes(importer).endsWith("/wire/codec.js")
      ? "\0protobuf-apart"
      : undefined;
  },
  load: (id) =>
    id === "\0protobuf-apart"
      ? `export const toBinary = (desc, message) => require("${library}").toBinary(desc, message);
         export const fromBinary = (desc, bytes) => require("${library}").fromBinary(desc, bytes);`
      : undefined,
  transform(code, id) {
    if (!/\/proto\/dist\/gen\/.*_pb\.js$/.test(withSlashes(id))) return undefined;
    return code.replace(/(?<=^export const (\w+) = ).*\bserviceDesc\(.*$/gm, (_, name) =>
      outlineOf(exported.get(name)),
    );
  },
};

/** Generates source code for the subset of a service descriptor that RPCs need. */
function outlineOf({ typeName, methods }) {
  const rows = methods.map(({ name, localName, methodKind, input, output }) => [
    name,
    localName,
    methodKind,
    input.typeName,
    output.typeName,
  ]);
  // Each method appears once, as a row, because every command loads this code.
  return `/* @__PURE__ */ (() => {
    const methods = ${JSON.stringify(rows)}.map(([name, localName, methodKind, input, output]) =>
      ({ name, localName, methodKind, input: { typeName: input }, output: { typeName: output } }));
    const method = Object.fromEntries(methods.map((each) => [each.localName, each]));
    return { typeName: "${typeName}", method, methods };
  })();`;
}

/** Builds the entry point `protobuf.js`, to which {@link descriptorsApart} moves the library. */
export const descriptors = {
  name: "descriptors",
  resolveId: (id) => (withSlashes(id).endsWith("/cli/dist/protobuf.js") ? "\0descriptors" : undefined),
  load(id) {
    if (id !== "\0descriptors") return undefined;
    const [own, etcdFiles] = [filesOf(proto), filesOf(etcd)];
    return `import { createRegistry, fromBinary as read, toBinary as write } from "@bufbuild/protobuf";
      import { ${own} } from "@quorate/proto";
      import { ${etcdFiles} } from "@quorate/proto/etcd";
      const types = createRegistry(${[...own, ...etcdFiles]});
      export const toBinary = ({ typeName }, message) => write(types.getMessage(typeName), message);
      export const fromBinary = ({ typeName }, bytes) => read(types.getMessage(typeName), bytes);`;
  },
};

/**
 * Makes grpc-js skip `net.isIPv6` for strings without a colon. On Node.js 20, compiling that function's
 * regular expression takes a tenth of a short command's run time.
 */
export const colonFirst = {
  name: "colon-first",
  resolveId: (id, importer) =>
    id === "net" && withSlashes(importer).includes("/@grpc/grpc-js/") ? "\0colon-first" : undefined,
  load: (id) =>
    id === "\0colon-first"
      ? `const net = require("node:net");
         const isIPv6 = (text) => text.includes(":") && net.isIPv6(text);
         module.exports = Object.assign(Object.create(net), { isIPv6 });`
      : undefined,
};

/**
 * Removes two costs of loading yargs. Its string-width compiles Unicode tables, although every character of
 * our help is one column wide. And outside node_modules it searches for a package.json from the working
 * directory, which may be huge or deleted.
 */
export const leanYargs = {
  name: "lean-yargs",
  resolveId: (id) => (id === "string-width" ? "\0string-width" : undefined),
  load: (id) => (id === "\0string-width" ? "export default (text) => text.length;" : undefined),
  transform(code, id) {
    if (!withSlashes(id).endsWith("/yargs/lib/platform-shims/esm.mjs")) return undefined;
    const search = "mainFilename || process.cwd()";
    if (!code.includes(search)) throw new Error(`${id} no longer contains ${search}: update leanYargs`);
    return code.replace(search, "__dirname");
  },
};

/**
 * Leaves out the server side of grpc-js, which a bundler cannot remove from a CommonJS package. The CLI is
 * only a client: the nodes that it starts run the server's bundle. Nor does it need the two largest load
 * balancers, since each of its channels has one address.
 */
export const grpcClientOnly = {
  name: "grpc-client-only",
  load(id) {
    const name = /\/@grpc\/grpc-js\/build\/src\/([\w-]+)\.js$/.exec(withSlashes(id))?.[1] ?? "";
    if (/^server(-credentials|-interceptors)?$/.test(name)) return "module.exports = {};";
    if (/^load-balancer-(outlier-detection|weighted-round-robin)$/.test(name))
      return "exports.setup = () => {};";
    return undefined;
  },
};

/**
 * Escapes other characters than ASCII. V8 keeps a program's source on the heap, and one such character makes
 * it use two bytes for every character of the file.
 */
export const asciiOnly = {
  name: "ascii-only",
  // Not `renderChunk`, after which the bundler prints the characters again.
  generateBundle(_, files) {
    const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
    for (const file of Object.values(files)) {
      if (file.type === "chunk") file.code = file.code.replace(/[\u0080-\uffff]/g, escaped);
    }
  },
};

/**
 * Leaves the server out of `main.js`, to be built as an entry point. All that a start needs is then one file,
 * whose functions call each other directly rather than through the exports of chunks.
 */
export const serverApart = {
  name: "server-apart",
  resolveId: (id) =>
    id === "./process/disk-server.js" ? { id: "./disk-server.cjs", external: true } : undefined,
};

/**
 * Makes the state worker evaluate the protobuf library and descriptors, which stay in its file, when it first
 * decodes a record. Only checks and copies do, and the evaluation is a third of the thread's start.
 */
export const recordsOnDemand = {
  name: "records-on-demand",
  transform(code, id) {
    if (!withSlashes(id).endsWith("/state/settings-tables.js")) return undefined;
    const imported = 'import { decodeMember } from "./state-records.js";';
    if (!code.includes(imported))
      throw new Error(`${id} no longer contains ${imported}: update recordsOnDemand`);
    return code.replace(
      imported,
      'const decodeMember = (bytes) => require("./state-records.js").decodeMember(bytes);',
    );
  },
};
