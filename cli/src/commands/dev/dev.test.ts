import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import type { NodeLine } from "../../cluster/cluster-view.ts";
import { escaping } from "../../output/control-characters.ts";
import { commandCall, optionCall } from "./command-call.ts";
import { ChangeLines, LiveTable } from "./display.ts";
import { checkPortsFree, freePort } from "./free-ports.ts";
import { checkDataDir, planCluster } from "./node-plan.ts";
import { lastLogMessage, nodeEnvironment } from "./node-process.ts";

const line = (role: NodeLine["role"], revision: number): NodeLine => ({
  name: "n1",
  endpoint: "h:1",
  role,
  term: 2,
  revision,
  appliedIndex: revision,
  history: "0123456789abcdef",
  diskLow: false,
  memoryLow: false,
  problem: null,
});

describe("a local cluster", () => {
  it("spaces the nodes' ports ten apart and passes each node the full peer list", () => {
    const plan = planCluster({ nodes: 5, port: 7400, dataDir: "/d" });
    expect(plan.nodes.map((node) => node.endpoint)).toEqual(
      [7400, 7410, 7420, 7430, 7440].map((p) => `127.0.0.1:${p}`),
    );
    const [, second] = plan.nodes;
    expect(second?.logPath).toBe("/d/n2.log");
    expect(second?.flags.join(" ")).toBe(
      "--name n2 --data-dir /d/n2 --initial-cluster n1=127.0.0.1:7401,n2=127.0.0.1:7411,n3=127.0.0.1:7421,n4=127.0.0.1:7431,n5=127.0.0.1:7441 --client-listen 127.0.0.1:7410 --peer-listen 127.0.0.1:7411 --http-listen 127.0.0.1:7412",
    );
  });

  it("names the port that is in use", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    if (address === null || typeof address === "string") throw new Error("no port");
    const plan = planCluster({ nodes: 3, port: 1_024, dataDir: "/d" });
    const [first] = plan.nodes;
    if (first === undefined) throw new Error("no node");
    const taken = { ...first, ports: [{ purpose: "http", port: address.port } as const] };
    await expect(checkPortsFree({ ...plan, nodes: [taken] })).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining(`port ${address.port} (n1, http) is in use`),
    });
    await new Promise((resolve) => server.close(resolve));
    await checkPortsFree({ ...plan, nodes: [taken] });
  });

  it("finds a free port range, and rejects the data directory of a cluster of a different size", async () => {
    const port = await freePort(3);
    const directory = mkdtempSync(join(tmpdir(), "quorate-dev-"));
    try {
      const plan = (nodes: number) => planCluster({ nodes, port, dataDir: directory });
      await checkPortsFree(plan(3));
      for (const name of ["n1", "n2", "n3"]) mkdirSync(join(directory, name));
      checkDataDir(plan(3));
      expect(() => checkDataDir(plan(1))).toThrow(/holds a cluster of 3 nodes: start it with --nodes 3/);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  it("determines how to invoke the CLI from the parent shell", () => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-call-"));
    try {
      const bin = join(directory, "node_modules", ".bin");
      const script = join(directory, "cli", "main.js");
      const env = { INIT_CWD: directory, PATH: "/nowhere" };
      expect(commandCall(env, script)).toBe("node cli/main.js");
      mkdirSync(bin, { recursive: true });
      writeFileSync(join(bin, "quorate"), "");
      expect(commandCall(env, script)).toBe("node_modules/.bin/quorate");
      expect(commandCall({ ...env, PATH: bin }, script)).toBe("quorate");
      // npm adds the command to the PATH only while a script runs.
      expect(commandCall({ ...env, PATH: bin, npm_lifecycle_event: "start" }, script)).toBe(
        "node_modules/.bin/quorate",
      );
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  it("prints options in npm's syntax when started by npm", () => {
    expect(optionCall({}, "--port PORT")).toBe("--port PORT");
    expect(optionCall({ npm_lifecycle_event: "start" }, "--port PORT")).toBe("`npm start -- --port PORT`");
  });

  it("removes node-specific variables from the environment that all nodes inherit", () => {
    const env = { PATH: "/bin", QUORATE_NAME: "x", QUORATE_ENDPOINTS: "x:1", QUORATE_LOG_LEVEL: "debug" };
    expect(nodeEnvironment(env)).toEqual({
      PATH: "/bin",
      QUORATE_LOG_LEVEL: "debug",
      QUORATE_BACKUP_DIR: "null",
      QUORATE_AUDIT_LOG: "null",
    });
  });

  it("finds a node's last message in a JSON or plain-text log", () => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-log-"));
    const log = join(directory, "n1.log");
    try {
      expect(lastLogMessage(log)).toBe("");
      writeFileSync(log, '{"msg":"first"}\n{"level":60,"msg":"disk full"}\n');
      expect(lastLogMessage(log)).toBe("disk full");
      writeFileSync(log, "port in use\n");
      expect(lastLogMessage(log)).toBe("port in use");
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

describe("the display of a local cluster", () => {
  it("prints a line when a role or term changes, not for every revision", () => {
    const terminal = memoryTerminal();
    const display = new ChangeLines(terminal);
    for (const state of [line("follower", 1), line("follower", 2), line("leader", 3)]) display.show([state]);
    expect(terminal.stdout()).toBe(
      "n1 h:1: follower, term 2, revision 1\nn1 h:1: leader, term 2, revision 3\n",
    );
  });

  it("redraws the table in place on a terminal, and only when it changes", () => {
    const terminal = memoryTerminal();
    const display = new LiveTable(escaping(terminal), "footer");
    display.show([line("follower", 1)]);
    const once = terminal.stdout();
    display.show([line("follower", 1)]);
    expect(terminal.stdout()).toBe(once);
    display.show([line("leader", 2)]);
    expect(terminal.stdout().slice(once.length).startsWith("\u001b[5A\u001b[0J\n")).toBe(true);
    display.close();
    expect(terminal.stdout().endsWith("\u001b[5A\u001b[0J")).toBe(true);
  });
});
