import { describe, expect, it } from "vitest";
import { arrowViolations } from "./arrows.ts";
import { banViolations } from "./bans.ts";
import { importsOf } from "./imports.ts";
import { tokenize } from "./tokens.ts";

const bans = (path: string, source: string): string[] =>
  banViolations({ path, source }).map(({ message }) => message);

const specifiers = (source: string): string[] =>
  importsOf(tokenize(source)).map(({ kind, specifier, line }) => `${line} ${kind} ${specifier}`);

describe("finding imports", () => {
  it("finds every form of import", () => {
    const source = `import a from "a";
import "b";
import type { C } from 'c';
import {
  d,
  type e as from,
} from "d";
export * from "e";
export { f } from "f";
const g = await import("g");
type H = import("h").H;
const i = require("i");
const j = import.meta.resolve("j");
const k = \`\${await import("k")}\`;`;
    expect(specifiers(source)).toEqual([
      "1 static a",
      "2 static b",
      "3 static c",
      "7 static d",
      "8 static e",
      "9 static f",
      "10 dynamic g",
      "11 dynamic h",
      "12 static i",
      "13 resolve j",
      "14 dynamic k",
    ]);
  });

  it("ignores import-like text in comments, strings, templates and regular expressions", () => {
    const source = `// import "a";
/* import "b"; */
const c = 'import "c"';
const d = \`import "d" \${c} from "d"\`;
const e = /import "e"/.test(c) ? 4 / 2 : Array.from("e");
const f = c.replace(/["'\`]/g, "") + "import";
import "g";`;
    expect(specifiers(source)).toEqual(["7 static g"]);
  });
});

const arrows = (path: string, source: string): string[] =>
  arrowViolations({ path, source }).map(({ message }) => message);

describe("import rules", () => {
  it.each([
    ["server/src/api/native/a.ts", 'import "#sdk";'],
    ["server/src/api/native/a.test.ts", 'import "#sdk";'],
    ["proto/src/a.ts", 'import "#sdk";'],
    ["sdk/src/a.ts", 'import "#server/repair";'],
    ["sdk/src/a.ts", 'import "pino";'],
    ["server/src/a.ts", 'import "vitest";'],
    ["common/src/a.ts", 'import "#sdk";'],
    ["cli/src/a.ts", 'import "#proto";'],
    ["jepsen-style/src/a.ts", 'import type { Inspection } from "#server/repair";'],
    ["cli/src/a.ts", 'import "../../sdk/src/index.ts";'],
    ["cli/src/a.ts", 'import "../../node_modules/yargs/index.mjs";'],
    ["test/cluster/a.ts", 'import "../../server/src/node/node.ts";'],
    ["server/src/raft/a.ts", 'import "../state-machine/index.ts";'],
    ["server/src/raft/a.ts", 'import "../config.ts";'],
    ["server/src/raft/a.ts", 'import "node:fs";'],
    ["server/src/raft/a.ts", 'import "#proto";'],
    ["server/src/state-machine/a.ts", 'export * from "../raft/index.ts";'],
    ["server/src/state-machine/deep/a.ts", 'import "../../raft/index.ts";'],
    ["server/src/storage/a.ts", 'import type { Node } from "../node/node.ts";'],
    ["server/src/transport/a.ts", 'import "../node/node.ts";'],
    ["server/src/node/a.ts", 'import "../rpc/kv-service.ts";'],
    ["server/src/operations/a.ts", 'import "../rpc/errors.ts";'],
    ["server/src/operations/a.ts", 'import "#proto";'],
    ["server/src/operations/a.ts", 'import "@grpc/grpc-js";'],
    ["server/src/node/leases/a.ts", 'import type { Node } from "../node.ts";'],
    ["server/src/node/requests/a.ts", 'import type { MemberList } from "../members/member-list.ts";'],
    ["server/src/node/unheard-of/a.ts", 'import { stopping } from "../failure.ts";'],
    ["server/src/node/leases/a.ts", 'import type { Parts } from "../event-order.ts";'],
    ["server/src/api/native/a.ts", 'import "../storage/log-store.ts";'],
    ["server/src/bounds.ts", 'import "./node/node.ts";'],
    ["server/src/api/native/a.ts", 'import "../main.ts";'],
    ["server/src/server.ts", 'import "./main.ts";'],
    ["sdk/src/kv/a.ts", 'import type { Quorate } from "../client/quorate.ts";'],
    ["sdk/src/kv/a.ts", 'import "../no-folder-yet/a.ts";'],
    ["sdk/src/bounds.ts", 'import "./kv/kv-client.ts";'],
  ])("the architecture check rejects %s: %s", (path, source) => {
    expect(arrows(path, source)).toHaveLength(1);
  });

  it.each([
    ["server/src/api/native/a.ts", 'import "#proto";'],
    ["server/src/operations/errors.ts", 'import "#proto";'],
    ["sdk/src/a.ts", 'import "#proto";'],
    ["cli/src/a.ts", 'import "#sdk";'],
    ["cli/src/a.ts", 'import type { Inspection } from "#server/repair";'],
    ["test/bench/a.ts", 'import "#sdk/grpc-resolver";'],
    ["test/cluster/a.ts", 'import "#sdk";'],
    ["test/simulator/a.ts", 'import "../../server/src/node/node.ts";'],
    ["server/src/raft/a.ts", 'import "./log.ts";'],
    ["server/src/raft/a.test.ts", 'import "vitest"; import "node:fs";'],
    [
      "server/src/node/a.ts",
      'import "../raft/index.ts"; import "../state-machine/index.ts"; import "node:fs";',
    ],
    ["server/src/node/leases/a.ts", 'import "../part.ts"; import "../requests/requests.ts";'],
    ["server/src/server.ts", 'import "./rpc/kv-service.ts"; import "./storage/data-directory.ts";'],
    ["server/src/main.ts", 'import "./server.ts";'],
    ["sdk/src/client/a.ts", 'import "../kv/kv-client.ts"; import "../bounds.ts"; import "./quorate.ts";'],
    ["sdk/src/kv/a.test.ts", 'import { connect } from "../client/connect.ts";'],
  ])("the architecture check allows %s: %s", (path, source) => {
    expect(arrows(path, source)).toEqual([]);
  });
});

describe("banned constructs", () => {
  it.each([
    ["cli/src/a.ts", "// biome-ignore lint/style/useConst\nlet a = 1;"],
    ["cli/src/a.ts", "// biome-ignore lint/style/useConst: yes\nlet a = 1;"],
    ["cli/src/a.test.ts", 'test.todo("works");'],
    ["cli/src/a.test.ts", "await vi.waitFor(check);"],
    ["cli/src/a.test.ts", "await vi.waitUntil(holds, 5_000);"],
    ["cli/src/a.test.ts", "await expect\n  .poll(read)\n  .toBe(1);"],
    ["server/src/api/etcd/a.ts", "node.submit(command, done);"],
    ["server/src/api/native/a.ts", "node.administer(change, done);"],
    ["server/src/api/console/a.ts", "const { machine } = node;"],
    ["server/src/api/grpc/a.ts", "guard.audit?.call(row);"],
    ["server/src/api/native/a.ts", 'import type { Node } from "../../node/node.js";'],
    ["cli/src/a.ts", "class A { private readonly a = 1; }"],
    ["cli/src/a.ts", "class A { private async *a() {} }"],
    ["cli/src/utils.ts", ""],
    ["cli/src/helpers/a.ts", ""],
    ["cli/src/common.test.ts", ""],
    ["server/src/raft/a.ts", "const now = Date.now();"],
    ["server/src/raft/a.ts", "const now = new Date();"],
    ["server/src/raft/a.ts", "const r = Math.random();"],
    ["server/src/state-machine/a.ts", "const r = performance.now();"],
    ["server/src/state-machine/a.ts", "setTimeout(f, 1);"],
    ["server/src/state-machine/a.ts", "const r = process.env.X;"],
    ["server/src/state-machine/a.ts", "const r = Buffer.alloc(1);"],
  ])("the architecture check rejects %s: %s", (path, source) => {
    expect(bans(path, source)).toHaveLength(1);
  });

  it.each([
    ["cli/src/a.ts", "class A { private constructor() {} } const b = { private: true };"],
    ["cli/src/a.ts", "// biome-ignore lint/style/useConst: the loop below assigns it\nlet a = 1;"],
    ["cli/src/a.test.ts", 'it.each([1])("works", () => {}); list.skip(1);'],
    ["cli/src/command.ts", "const now = Date.now(); setTimeout(f, 1);"],
    ["server/src/raft/a.ts", "// Buffer, process\nconst max = Math.max(1, this.process);"],
    ["server/src/raft/a.test.ts", "const r = process.env.X;"],
  ])("the architecture check allows %s: %s", (path, source) => {
    expect(bans(path, source)).toEqual([]);
  });
});
