import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { foreignOptions } from "./foreign-options.ts";
import { readOptions } from "./read-options.ts";
import { misspeltVariables } from "./warnings.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-options-"));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;

/** Writes `text` to a new file and returns its path. */
function fileOf(text: string): string {
  files += 1;
  const path = join(folder, `${files}.yaml`);
  writeFileSync(path, text);
  return path;
}

describe("the options of a server", () => {
  it("options have defaults, some derived from other options", async () => {
    expect(await readOptions(["--name", "n1", "--client-listen", "127.0.0.1:1"], {})).toMatchObject({
      name: "n1",
      dataDir: "./n1.quorate",
      initialCluster: [],
      join: [],
      clientListen: { host: "127.0.0.1", port: 1 },
      clientAdvertise: "127.0.0.1:1",
      heartbeatMs: 100,
      spaceBytesMax: 2_147_483_648,
      unsafeSkipReadIndex: false,
    });
  });

  it("paths in a file can begin with its directory or the data directory", async () => {
    const path = fileOf(
      `name: n1\ndata-dir: \${config-dir}/data\nbackup-dir: \${data-dir}/backups\naudit-log: audit\n`,
    );
    expect(await readOptions(["--config", path], {}, expect.unreachable)).toMatchObject({
      dataDir: join(folder, "data"),
      backupDir: join(folder, "data/backups"),
      auditLog: "audit",
    });
    expect(await readOptions(["--config", path], { QUORATE_DATA_DIR: "/data" })).toMatchObject({
      backupDir: "/data/backups",
    });
  });

  it("a node that replaces itself keeps its initial cluster despite --join", async () => {
    const path = fileOf("name: n1\ninitial-cluster: n1=a:7401\n");
    const env = { QUORATE_CONFIG: path, QUORATE_JOIN: "b:7400" };
    const warnings = [];
    const options = await readOptions(["--auto-replace", "on"], env, (warning) => warnings.push(warning));
    expect(options).toMatchObject({ initialCluster: [{ name: "n1" }], join: [] });
    expect(warnings).toEqual([expect.stringContaining("--join is ignored")]);
    await expect(readOptions([], env)).rejects.toThrow("use only one of them");
  });

  it.each([
    [100, "east", "east", []],
    [50, "west", "east", []],
    [50, "", "east", []],
    [50, "", "", []],
    [0, "east", "east", ["--leader-priority", "0"]],
  ])(
    'the leader priority is %i in zone "%s" with leader zone "%s" and %j',
    async (priority, zone, leaderZone, flags) => {
      const env = { QUORATE_NAME: "n1", QUORATE_ZONE: zone, QUORATE_LEADER_ZONE: leaderZone };
      expect((await readOptions(flags, env)).leaderPriority).toBe(priority);
    },
  );

  it.each(["a", "a b", "'a'", '"a"', "007", "true", "a=b", "help", "-1"])(
    'a flag accepts the value %s after either a space or "="',
    async (value) => {
      const flags = ["--name", "n1", "--data-dir", "overridden"];
      expect(await readOptions([...flags, "--data-dir", value], {})).toEqual(
        await readOptions([...flags, `--data-dir=${value}`], {}),
      );
    },
  );

  it("flags override environment variables, which override the configuration file", async () => {
    const path = fileOf("name: n1\nheartbeat-ms: 11\nelection-timeout-ms: 1001\nlog-entries-kept: 101\n");
    const env = { QUORATE_CONFIG: path, QUORATE_HEARTBEAT_MS: "12", QUORATE_ELECTION_TIMEOUT_MS: "1002" };
    expect(await readOptions(["--heartbeat-ms=13"], env)).toMatchObject({
      name: "n1",
      heartbeatMs: 13,
      electionTimeoutMs: 1_002,
      logEntriesKept: 101,
    });
  });

  it("strips quotes, spaces and Windows line endings from environment values", async () => {
    const env = {
      QUORATE_NAME: "'n1'\r",
      QUORATE_DATA_DIR: '"/var/lib/quorate"',
      QUORATE_HEARTBEAT_MS: " 90 ",
    };
    expect(await readOptions([], env)).toMatchObject({
      name: "n1",
      dataDir: "/var/lib/quorate",
      heartbeatMs: 90,
    });
    // An existing data directory with the literal quoted name stays in use.
    const quoted = join(folder, '"data"');
    mkdirSync(quoted);
    expect(await readOptions(["--name", "n1", "--data-dir", quoted], {})).toMatchObject({ dataDir: quoted });
  });

  it("options accept durations and sizes with units, and IPv6 addresses with or without brackets", async () => {
    const flags = {
      "history-kept-ms": "1h30m",
      "space-bytes-max": "512MiB",
      "initial-cluster": "n1=::1:7401,n2=[fe80::1]:7401",
    };
    const given = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]);
    expect(await readOptions(["--name", "n1", ...given], {})).toMatchObject({
      historyKeptMs: 5_400_000,
      spaceBytesMax: 536_870_912,
      initialCluster: [
        { name: "n1", address: "[::1]:7401" },
        { name: "n2", address: "[fe80::1]:7401" },
      ],
    });
    await expect(readOptions(["--name", "n1", "--space-bytes-max", "512M"], {})).rejects.toThrow("got 512M");
  });

  it("server options accept the same durations as the CLI", async () => {
    const options = await readOptions(["--name", "n1", "--election-timeout-ms", "2 sec"], {});
    expect(options).toMatchObject({ electionTimeoutMs: 2_000 });
  });

  it("reads options, including lists, from a JSON file", async () => {
    const given = { name: "n1", "initial-cluster": ["n1=a:1", "n2=b:2"], "space-bytes-max": 0 };
    const path = fileOf(JSON.stringify(given, undefined, "\t"));
    expect(await readOptions(["--config", path], {})).toMatchObject({
      initialCluster: [
        { name: "n1", address: "a:1" },
        { name: "n2", address: "b:2" },
      ],
      spaceBytesMax: 0,
    });
  });

  it("keyword option values are case-insensitive", async () => {
    expect(await readOptions(["--name", "n1", "--log-level", "INFO"], {})).toMatchObject({
      logLevel: "info",
    });
  });

  it("values in a configuration file keep their literal text", async () => {
    const path = fileOf("name: 007\ncluster-token: 0x10\n");
    expect(await readOptions(["--config", path], {})).toMatchObject({ name: "007", clusterToken: "0x10" });
    expect(await readOptions(["--name", "007"], {})).toMatchObject({ name: "007" });
  });

  it("an invalid option's error names its source", async () => {
    const path = fileOf("name: n1\nheartbeat-ms: 9\n");
    const says = "--heartbeat-ms must be between 10 and 10000; got 9";
    await expect(readOptions(["--name", "n1", "--heartbeat-ms", "9"], {})).rejects.toThrow(says);
    await expect(readOptions(["--name", "n1"], { QUORATE_HEARTBEAT_MS: "9" })).rejects.toThrow(
      `${says} (from QUORATE_HEARTBEAT_MS)`,
    );
    await expect(readOptions(["--config", path], {})).rejects.toThrow(`${says} (from ${path})`);
  });

  it("warns about misspelled environment variables, but not about those of other programs", () => {
    const wrong = ["QUORATE_CLUSTER_TOKN", "QUORATE_PEER_TLS_CERTT", "QUORATE_DATADIR"];
    const ofOthers = [
      ...["QUORATE_ENDPOINTS", "QUORATE_TOKEN", "QUORATE_TIMEOUT", "QUORATE_OUTPUT", "QUORATE_COLOR"],
      ...["QUORATE_CONTEXT", "QUORATE_CONTEXTS", "QUORATE_PAGER", "QUORATE_DEBUG", "QUORATE_UNSAFE_TEST"],
      ...["QUORATE_TLS_CA", "QUORATE_TLS_CERT", "QUORATE_TLS_KEY", "QUORATE_LOCK_KEY", "HOME"],
      ...["QUORATE_PORT", "QUORATE_PORT_7400_TCP_ADDR", "QUORATE_SERVICE_HOST", "QUORATE_NAME"],
    ];
    const told = misspeltVariables(Object.fromEntries([...wrong, ...ofOthers].map((name) => [name, "1"])));
    expect(told).toEqual([
      "QUORATE_CLUSTER_TOKN is not a server option: did you mean QUORATE_CLUSTER_TOKEN?",
      "QUORATE_PEER_TLS_CERTT is not a server option: did you mean QUORATE_PEER_TLS_CERT?",
      "QUORATE_DATADIR is not a server option: did you mean QUORATE_DATA_DIR?",
    ]);
  });

  it.each([
    ["space-byte-max: 0", /there is no option "space-byte-max"; did you mean "space-bytes-max"\?/],
    ["spaceBytesMax: 0", /did you mean "space-bytes-max"\?/],
    ["config: other.yaml", /there is no option "config"/],
    ["something-else-altogether: 1", /there is no option "something-else-altogether"$/],
    ["name: n1\nname: n2", /cannot read .*unique/],
    ["name: {a: b}", /name must be a string, a number or a list of them/],
    ["- name", /must map option names to values/],
    ["name: [", /--config: cannot read/],
    ["name: n1\nlog-level:\u00a0info\nzone: a\n", /cannot read .* line \d/],
    ["name: n1\njoin:\n\t- a:7400\n\t- b:7400\n", /Tabs are not allowed.* line 3/],
    ["zone: a\nname:n1\nlog-level: info\n", /line \d+, column \d+$/],
    ["name: n1\nspace-bytes-max: 8 Megs", /with a unit as in 8MiB or 2GB\); got 8 Megs/],
    ["name: n1\nheartbeat-ms: soon", /with a unit as in 90s or 1m30s\); got soon/],
  ])("rejects the configuration file %j", async (text, says) => {
    await expect(readOptions(["--config", fileOf(text)], {})).rejects.toThrow(says);
  });

  it.each([
    [["--name", "n1", "--space-byte-max", "0"], /"space-byte-max"; did you mean "space-bytes-max"\?/],
    [["--name", "n1", "more"], /"more" is an unexpected argument: values must follow an option/],
    [["--name"], /name/],
    [["--name", "n1", "--constructor", "x"], /there is no option "constructor"/],
    [["--name", "n1", "--data-dir="], /--data-dir is empty/],
    [[], /--name is missing/],
    [["--name", "n 1"], /--name must be 1 to 64 letters/],
    [["--name", "n1", "--config", join(folder, "none")], /--config: cannot read .*none: ENOENT/],
    [["--name", "n1", "--initial-cluster", "n1=http://a:1"], /must be host:port, .*; got "http:\/\/a:1"/],
    [["--name", "n1", "--initial-cluster", "n1=a:1,n2=a:1"], /gives n1 and n2 the same address, a:1/],
    [["--name", "n1", "--peer-listen", "127.0.0.1:7400"], /--client-listen and --peer-listen are both 127/],
    [["--name", "n1", "--join", "user@b:2"], /--join must be host:port/],
    [["--name", "n1", "--log-level", "loud"], /--log-level must be one of trace, .*; got "loud"/],
    [["--name", "n1", "--initial-cluster", "n1=a:1", "--join", "b:2"], /use only one of them/],
    [["--name", "n1", "--election-timeout-ms", "499"], /at least five heartbeats \(500\)/],
    [["--name", "n1", "--log-bytes-kept", "1048575"], /must be a whole number of at least 1048576/],
    [
      ["--name", "n1", "--history-kept-ms", "999"],
      /must be 0 for no limit, or a whole number of at least 1000/,
    ],
  ])("rejects the arguments %j", async (args, says) => {
    await expect(readOptions(args, {})).rejects.toThrow(says);
  });
});

describe("files and folders in a configuration", () => {
  it("a leading tilde in a path option expands to the home folder", async () => {
    const path = fileOf("name: n1\ndata-dir: ~/quorate-none/n1\ncluster-token: ~/a\n");
    expect(await readOptions(["--config", path], { QUORATE_BACKUP_DIR: "~/quorate-none/b" })).toMatchObject({
      dataDir: `${homedir()}/quorate-none/n1`,
      backupDir: `${homedir()}/quorate-none/b`,
      clusterToken: "~/a",
    });
  });

  it('a YAML or JSON word for "none" disables an optional path', async () => {
    const path = fileOf(
      "name: n1\naudit-log: false\nbackup-dir: ~\nclient-tls-ca: null\ncluster-token: null\n",
    );
    expect(await readOptions(["--config", path], {})).toMatchObject({
      auditLog: "",
      backupDir: "",
      // Rejected as a missing file: an unfilled template must not disable client verification.
      clientTlsCa: "null",
      clusterToken: "null",
    });
  });
});

it("an option of another system is rejected with its Quorate equivalent", async () => {
  for (const [theirs, ours] of foreignOptions) {
    await expect(readOptions([`--${theirs}=x`], {})).rejects.toThrow(`did you mean "${ours}"?`);
  }
});

it.each([
  "audit-log: -\n",
  "name: n1\n---\nname: n2\n",
  "name: n1\rzone: a\r",
  "```yaml\nname: n1\n```\n",
  '// n1\n{"name":"n1"}\n',
  "# n1\nQUORATE_NAME=n1\nQUORATE_ZONE=a\n",
])("rejects the malformed configuration %j", async (text) => {
  await expect(readOptions(["--config", fileOf(text)], {})).rejects.toThrow(
    /cannot read|must map option names/,
  );
});

it.each(["--_", "-_", "--_=1", "--constructor", "--toString=1", "--__proto__"])(
  "rejects the reserved or inherited name %s as an unknown option",
  async (flag) => await expect(readOptions([flag], {})).rejects.toThrow("there is no option"),
);

describe("valid but probably unintended values", () => {
  async function slipsOf(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string[]> {
    const slips: string[] = [];
    await readOptions(["--name", "n1", "--data-dir", folder, ...args], env, (slip) => slips.push(slip));
    return slips;
  }

  it("warns about an empty TLS option, and names the missing protection", async () =>
    expect(await slipsOf(["--client-tls-cert", ""], { QUORATE_PEER_TLS_CA: "" })).toEqual([
      "--client-tls-cert is empty: that port is not encrypted",
      "--peer-tls-ca is empty (from QUORATE_PEER_TLS_CA): that port does not request client certificates",
    ]));

  it("warns about a boolean given for a path option, and names the resulting file", async () => {
    const file = fileOf("audit-log: true\n");
    expect(await slipsOf(["--config", file])).toEqual([
      `--audit-log is "true" (from ${file}): that is a path, not a switch, so the node writes to ${resolve("true")}`,
    ]);
  });

  it.each([
    ["--audit-log=", "--audit-log is empty: nothing is recorded"],
    ["--backup-dir=", "--backup-dir is empty: the node makes no backups"],
    ["--data-dir=$HOME/q", `variables in it are not expanded, so the node writes to ${resolve("$HOME/q")}`],
    ["--leader-zone=east", "this node has no --zone"],
    ["--etcd-advertise=a:1", "without --etcd-listen, etcd's API is not served"],
  ])("warns about the suspicious value %s", async (flag, words) =>
    expect(await slipsOf([flag])).toEqual([expect.stringContaining(words)]),
  );

  it("ordinary values and options that are left out get no warning", async () =>
    expect(await slipsOf(["--audit-log", "-", "--backup-dir", "false", "--name", "on"])).toEqual([]));
});
