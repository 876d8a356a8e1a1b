import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { runServer, type ServerEnd, ServerRun, withFlags } from "../cluster/server-run.ts";
import { eventually } from "../eventually.ts";
import { expectHealthy } from "./unchanged.ts";

let cluster: LocalCluster;
let dir: string;
/** A valid set of flags for a new server. */
let sound: string[];

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  dir = mkdtempSync(join(tmpdir(), "quorate-start-"));
  sound = withFlags(cluster.flags(0), {
    "data-dir": join(dir, "fresh"),
    "client-listen": "127.0.0.1:0",
    "peer-listen": "127.0.0.1:0",
    "http-listen": "127.0.0.1:0",
  });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

/** Checks that the server exited with code 2 and a one-line reason. */
function expectRefusal({ code, stderr }: ServerEnd, says: RegExp, expected = 2): void {
  expect(stderr).toMatch(says);
  expect(stderr.trimEnd().split("\n")).toHaveLength(1);
  expect(stderr).toMatch(/^quorate server: /);
  expect(code).toBe(expected);
}

describe("startup errors", () => {
  const badFlags: readonly (readonly [what: string, changed: Record<string, string>, says: RegExp])[] = [
    ["an unknown flag", { nonsense: "1" }, /nonsense/],
    ["a name that is not in the cluster", { name: "n9" }, /n9 is not in --initial-cluster \(n1\)/],
    [
      "a listen address without a port",
      { "client-listen": "localhost" },
      /--client-listen must be host:port/,
    ],
    ["a listen port out of range", { "peer-listen": "127.0.0.1:70000" }, /--peer-listen must be host:port/],
    ["an http address that is none", { "http-listen": ":" }, /--http-listen must be host:port/],
    [
      "an advertised endpoint that is none",
      { "client-advertise": "here" },
      /--client-advertise must be host:port/,
    ],
    [
      "a cluster that is no list of names",
      { "initial-cluster": "127.0.0.1:7401" },
      /--initial-cluster must be name=host:port/,
    ],
    [
      "a member without a port",
      { "initial-cluster": "n1=localhost" },
      /--initial-cluster n1 must be host:port/,
    ],
    ["a member twice", { "initial-cluster": "n1=a:1,n1=b:2" }, /names "n1" twice/],
    [
      "an election timeout below five heartbeats",
      { "election-timeout-ms": "499" },
      /at least five heartbeats \(500\)/,
    ],
    ["a heartbeat that is no number", { "heartbeat-ms": "soon" }, /--heartbeat-ms must be between/],
    ["a heartbeat of nothing", { "heartbeat-ms": "0" }, /--heartbeat-ms must be between/],
    [
      "a shorter history than the minimum",
      { "history-kept-ms": "999" },
      /--history-kept-ms must be 0 for no limit, or a whole number of at least 1000/,
    ],
    [
      "less space than the minimum",
      { "space-bytes-max": "1048575" },
      /--space-bytes-max must be 0 for no limit, or a whole number of at least 1048576/,
    ],
    [
      "less history than the minimum",
      { "history-revisions-kept": "99" },
      /--history-revisions-kept must be a whole number of at least 100/,
    ],
    [
      "a shorter log than the minimum",
      { "log-entries-kept": "99" },
      /--log-entries-kept must be a whole number of at least 100/,
    ],
    ["an unknown log level", { "log-level": "loud" }, /log-level/],
  ];

  for (const [what, changed, says] of badFlags) {
    it(what, async () => {
      expectRefusal(await runServer(withFlags(sound, changed)), says);
    });
  }

  it("refuses to start with a binary of SQLite that does not load, and does not report corruption", async () => {
    const hook = join(dir, "old-glibc.cjs");
    const said = "version `GLIBC_2.34' not found";
    writeFileSync(
      hook,
      `process.dlopen = () => { throw Object.assign(new Error(${JSON.stringify(said)}), { code: "ERR_DLOPEN_FAILED" }); };`,
    );
    const end = await runServer(sound, { NODE_OPTIONS: `--require ${hook}` });
    expectRefusal(end, /GLIBC_2\.34.*npm run build-release --prefix /);
    expect(end.log).toContain('"level":"fatal"');
    expect(end.log).toContain("npm run build-release");
  });

  it("refuses to start with a name that is not in --initial-cluster, and creates no directory", async () => {
    const mistyped = join(dir, "n9.quorate");
    const end = await runServer(withFlags(sound, { name: "n9", "data-dir": mistyped }));
    expectRefusal(end, /n9 is not in --initial-cluster/);
    expect(existsSync(mistyped)).toBe(false);
  });

  it("refuses to start with an unwritable audit log", async () => {
    const end = await runServer([...sound, "--audit-log", join(dir, "nowhere/audit.log")]);
    expectRefusal(end, /--audit-log .* cannot be written/);
    expect(end.log).toMatch(/"level":"fatal".*--audit-log .* cannot be written/);
  });

  it("refuses to start with a stray positional argument", async () => {
    expectRefusal(await runServer([...sound, "nonsense"]), /nonsense/);
  });

  it("refuses to start without a name", async () => {
    expectRefusal(await runServer(["--initial-cluster", "n1=127.0.0.1:1"]), /name/);
  });

  it("refuses to start with an invalid environment variable", async () => {
    expectRefusal(
      await runServer(sound, { QUORATE_HEARTBEAT_MS: "never" }),
      /--heartbeat-ms must be between/,
    );
  });

  it("exits with a retryable error for an address that the machine does not have yet", async () => {
    const end = await runServer([...withFlags(sound, { "client-listen": "192.0.2.1:7400" }), "--insecure"]);
    expectRefusal(end, /cannot listen on 192\.0\.2\.1:7400 \(--client-listen\)/, 3);
  });

  it("exits with a retryable error for a certificate file that does not exist yet", async () => {
    const files = { "client-tls-cert": "not-yet.crt", "client-tls-key": "not-yet.key" };
    expectRefusal(await runServer(withFlags(sound, files)), /--client-tls-(?:cert|key): ENOENT/, 3);
  });

  for (const flag of ["client-listen", "peer-listen", "http-listen"] as const) {
    it(`refuses to start when the port of --${flag} is in use`, async () => {
      const taken = `127.0.0.1:${cluster.node(0).clientPort}`;
      const end = await runServer(withFlags(sound, { [flag]: taken }));
      expectRefusal(end, new RegExp(`cannot listen on ${taken} \\(--${flag}\\): the port is in use`), 3);
    });
  }
});

describe("unusable data directories", () => {
  it("rejects a data directory below /dev/null or /proc", async () => {
    for (const path of ["/dev/null/x", ...(existsSync("/proc") ? ["/proc/x"] : [])]) {
      const end = await runServer(withFlags(sound, { "data-dir": path }));
      expectRefusal(end, new RegExp(`cannot create the data directory ${path}`));
    }
  });

  it("rejects a data directory that a running node uses, without disturbing that node", async () => {
    expectRefusal(
      await runServer(withFlags(sound, { "data-dir": cluster.node(0).dataDir })),
      /is in use by another process/,
    );
    await expectHealthy(cluster);
  });

  it("rejects a data directory that is a regular file", async () => {
    const file = join(dir, "file");
    writeFileSync(file, "");
    expectRefusal(
      await runServer(withFlags(sound, { "data-dir": file })),
      /cannot create the data directory/,
    );
  });

  it("rejects a data directory that cannot be created", async () => {
    const nowhere = join(dir, "file-again", "below");
    writeFileSync(join(dir, "file-again"), "");
    expectRefusal(
      await runServer(withFlags(sound, { "data-dir": nowhere })),
      /cannot create the data directory/,
    );
  });

  it("rejects the data directory of another cluster", async () => {
    const changed = { "data-dir": cluster.node(0).dataDir, "cluster-token": "another" };
    expectRefusal(
      await runServer(withFlags(sound, changed)),
      /belongs to another cluster \(000[0-9a-f]{13}, this one is 000[0-9a-f]{13}\)/,
    );
  });

  it("rejects the data directory of another node", async () => {
    const both = "n1=127.0.0.1:1,n2=127.0.0.1:2";
    const identity = JSON.parse(readFileSync(join(cluster.node(0).dataDir, "identity.json"), "utf8"));
    // Start n1 of the two-node cluster on the one-node cluster's directory. The error message contains the
    // two-node cluster's ID.
    const end = await runServer(
      withFlags(sound, { "data-dir": cluster.node(0).dataDir, "initial-cluster": both }),
    );
    const clusterId = Number.parseInt(/this one is ([0-9a-f]+)/.exec(end.stderr)?.[1] ?? "", 16);
    const path = withIdentity("other-node", { ...identity, clusterId });
    expectRefusal(
      await runServer(withFlags(sound, { "data-dir": path, "initial-cluster": both, name: "n2" })),
      /belongs to node "n1", not to "n2"/,
    );
  });

  it("rejects a data directory with an unsupported format", async () => {
    const identity = JSON.parse(readFileSync(join(cluster.node(0).dataDir, "identity.json"), "utf8"));
    const path = withIdentity("format", { ...identity, format: 4 });
    expectRefusal(
      await runServer(withFlags(sound, { "data-dir": path })),
      /has data format 4, but this version of Quorate reads formats 2 to 3/,
    );
  });

  it("rejects a data directory whose identity file is unreadable", async () => {
    const path = withIdentity("unreadable", undefined);
    expectRefusal(
      await runServer(withFlags(sound, { "data-dir": path })),
      /identity\.json is damaged .*quorate member replace/,
    );
  });
});

function withIdentity(name: string, identity: object | undefined): string {
  const path = join(dir, name);
  mkdirSync(path);
  writeFileSync(join(path, "identity.json"), identity === undefined ? "{" : JSON.stringify(identity));
  return path;
}

describe("a data directory", () => {
  it("nothing in the data directory is readable by other users", async () => {
    await eventually(() => existsSync(join(cluster.node(0).dataDir, "state.db")), "the state to be there");
    const files = readdirSync(cluster.node(0).dataDir, { recursive: true, encoding: "utf8" });
    const open = files.filter((file) => (statSync(join(cluster.node(0).dataDir, file)).mode & 0o077) !== 0);
    expect(files.length).toBeGreaterThan(2);
    expect(open).toEqual([]);
  });
});

it("the audit log may be inside a data directory that the first start creates", async () => {
  const dataDir = join(dir, "audited");
  await using server = new ServerRun(
    withFlags(sound, { "data-dir": dataDir, "audit-log": join(dataDir, "audit.log") }),
  );
  await server.says(/lead/);
  expect((await server.end("SIGTERM")).code).toBe(0);
  expect(existsSync(join(dataDir, "audit.log"))).toBe(true);
});
