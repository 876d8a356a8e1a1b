// The one plugin of the bundler that changes code. Such a plugin must save a tenth of a program's start.
import * as proto from "#proto";
import * as etcd from "#proto/etcd";

/** The exports of the descriptor modules. Quorate's and etcd's service names do not collide. */
const exported = new Map([...Object.entries(etcd), ...Object.entries(proto)]);

/** The bundle of proto/src/wire/library.ts, beside the command line's. */
const library = "./protobuf.js";

/**
 * Leaves the protobuf descriptors and library to a file that is loaded on demand. Building the descriptors takes a
 * tenth of a short command's run time, and only messages with unknown fields need them.
 */
export function lazyDescriptors() {
  return {
    name: "lazy-descriptors",
    resolveId: {
      order: "pre",
      filter: { id: /^(?:@bufbuild\/protobuf|\.\/protobuf\.js)$/ },
      handler(id, importer) {
        if (id === library) return { id, external: true };
        return /[\\/]wire[\\/]codec\.ts$/.test(importer) ? "\0lazy-protobuf" : undefined;
      },
    },
    load: {
      filter: { id: /lazy-protobuf$/ },
      handler:
        () => `export const toBinary = (desc, message) => require("${library}").toBinary(desc, message);
        export const fromBinary = (desc, bytes) => require("${library}").fromBinary(desc, bytes);`,
    },
    transform: {
      filter: { id: /_pb\.ts$/ },
      handler: (code) =>
        code.replace(
          /^export const (\w+): GenService<[\s\S]*?serviceDesc\(.*$/gm,
          (_, name) => `export const ${name} = ${outlineOf(exported.get(name))}`,
        ),
    },
  };
}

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
