// The bundler's plugins. CONTRIBUTING.md says when one is justified.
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
