import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { foreignOptions } from "./foreign-options.js";
import { readOptions } from "./read-options.js";
import { misspeltVariables } from "./warnings.js";

const folder = mkdtempSync(join(tmpdir(), "quorate-options-"));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;

/** The path of a new file that holds `text`. */
function fileOf(text: string): string {
  files += 1;
  const path = join(folder, `${files}.yaml`);
  writeFileSync(path, text);
  return path;
}

describe("the options of a server", () => {
  it("have defaults, of which some follow from others", async () => {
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

  it.each(["a", "a b", "'a'", '"a"', "007", "true", "a=b", "help", "-1"])(
    "are the same with a blank and with = before the value %s",
    async (value) => {
      const flags = ["--name", "n1", "--data-dir", "overridden"];
      expect(await readOptions([...flags, "--data-dir", value], {})).toEqual(
        await readOptions([...flags, `--data-dir=${value}`], {}),
      );
    },
  );

  it("are taken from the command line, then the environment, then the file", async () => {
    const path = fileOf("name: n1\nheartbeat-ms: 11\nelection-timeout-ms: 1001\nlog-entries-kept: 101\n");
    const env = { QUORATE_CONFIG: path, QUORATE_HEARTBEAT_MS: "12", QUORATE_ELECTION_TIMEOUT_MS: "1002" };
    expect(await readOptions(["--heartbeat-ms=13"], env)).toMatchObject({
      name: "n1",
      heartbeatMs: 13,
      electionTimeoutMs: 1_002,
      logEntriesKept: 101,
    });
  });

  it("are what was meant, where a file of variables was passed on with quotes, blanks and Windows line ends", async () => {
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
    // A store that was made under such a name stays in use.
    const quoted = join(folder, '"data"');
    mkdirSync(quoted);
    expect(await readOptions(["--name", "n1", "--data-dir", quoted], {})).toMatchObject({ dataDir: quoted });
  });

  it("take times and sizes with their units, and IPv6 addresses with or without brackets", async () => {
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

  it("accept the durations that the CLI accepts", async () => {
    const options = await readOptions(["--name", "n1", "--election-timeout-ms", "2 sec"], {});
    expect(options).toMatchObject({ electionTimeoutMs: 2_000 });
  });

  it("are read from JSON, lists included", async () => {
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

  it("take a word in any case", async () => {
    expect(await readOptions(["--name", "n1", "--log-level", "INFO"], {})).toMatchObject({
      logLevel: "info",
    });
  });

  it("stay the text that was written", async () => {
    const path = fileOf("name: 007\ncluster-token: 0x10\n");
    expect(await readOptions(["--config", path], {})).toMatchObject({ name: "007", clusterToken: "0x10" });
    expect(await readOptions(["--name", "007"], {})).toMatchObject({ name: "007" });
  });

  it("say where a wrong one was given", async () => {
    const path = fileOf("name: n1\nheartbeat-ms: 9\n");
    const says = "--heartbeat-ms must be between 10 and 10000; got 9";
    await expect(readOptions(["--name", "n1", "--heartbeat-ms", "9"], {})).rejects.toThrow(says);
    await expect(readOptions(["--name", "n1"], { QUORATE_HEARTBEAT_MS: "9" })).rejects.toThrow(
      `${says} (from QUORATE_HEARTBEAT_MS)`,
    );
    await expect(readOptions(["--config", path], {})).rejects.toThrow(`${says} (from ${path})`);
  });

  it("are told apart from variables that are nearly theirs, whoever else has some", () => {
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
    ["name: n1\nlog-level:\u00a0info\nzone: a\n", /no-break spaces, .*: replace them with ordinary spaces/],
    ["name: n1\njoin:\n\t- a:7400\n\t- b:7400\n", /begin with a tab: indent with spaces/],
    [
      "zone: a\nname:n1\nlog-level: info\n",
      /line \d+, column \d+\. A colon must be followed by a space: "name: n1"$/,
    ],
    ["name: n1\nspace-bytes-max: 8 Megs", /with a unit as in 8MiB or 2GB\); got 8 Megs/],
    ["name: n1\nheartbeat-ms: soon", /with a unit as in 90s or 1m30s\); got soon/],
  ])("refuse the file %j", async (text, says) => {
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
  ])("refuse the arguments %j", async (args, says) => {
    await expect(readOptions(args, {})).rejects.toThrow(says);
  });
});

describe("files and folders in a configuration", () => {
  it("are in the home folder where they begin with a tilde", async () => {
    const path = fileOf("name: n1\ndata-dir: ~/quorate-none/n1\ncluster-token: ~/a\n");
    expect(await readOptions(["--config", path], { QUORATE_BACKUP_DIR: "~/quorate-none/b" })).toMatchObject({
      dataDir: `${homedir()}/quorate-none/n1`,
      backupDir: `${homedir()}/quorate-none/b`,
      clusterToken: "~/a",
    });
  });

  it("are none where YAML or JSON says so", async () => {
    const path = fileOf(
      "name: n1\naudit-log: false\nbackup-dir: ~\nclient-tls-ca: null\ncluster-token: null\n",
    );
    expect(await readOptions(["--config", path], {})).toMatchObject({
      auditLog: "",
      backupDir: "",
      // Refused as a missing file: a gap in a template must not let everybody in.
      clientTlsCa: "null",
      clusterToken: "null",
    });
  });
});

it("options of other services are answered with those that take their place", async () => {
  for (const [theirs, ours] of foreignOptions) {
    await expect(readOptions([`--${theirs}=x`], {})).rejects.toThrow(`did you mean "${ours}"?`);
  }
  const path = fileOf("initial-cluster-state: existing\n");
  await expect(readOptions(["--config", path], {})).rejects.toThrow('"join" for nodes added later');
});

it.each([
  ["audit-log: -\n", 'A dash alone needs quotes: audit-log: "-"'],
  ["name: n1\n---\nname: n2\n", "give each node its own file"],
  ["name: n1\rzone: a\r", "CR-only line endings"],
  ["```yaml\nname: n1\n```\n", "Markdown code fence"],
  ['// n1\n{"name":"n1"}\n', "a comment that starts with a slash"],
  ["# n1\nQUORATE_NAME=n1\nQUORATE_ZONE=a\n", "an environment file"],
])("a configuration of %j is refused for its cause: %s", async (text, cause) => {
  await expect(readOptions(["--config", fileOf(text)], {})).rejects.toThrow(cause);
});

it.each(["--_", "-_", "--_=1", "--constructor", "--toString=1", "--__proto__"])(
  "%s, a name that the parser or every object has, is no option",
  async (flag) => await expect(readOptions([flag], {})).rejects.toThrow("there is no option"),
);

describe("values that are valid, but hardly meant", () => {
  async function slipsOf(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string[]> {
    const slips: string[] = [];
    await readOptions(["--name", "n1", "--data-dir", folder, ...args], env, (slip) => slips.push(slip));
    return slips;
  }

  it("an empty TLS option is warned of, with what its port lacks", async () =>
    expect(await slipsOf(["--client-tls-cert", ""], { QUORATE_PEER_TLS_CA: "" })).toEqual([
      "--client-tls-cert is empty: that port is not encrypted",
      "--peer-tls-ca is empty (from QUORATE_PEER_TLS_CA): that port does not request client certificates",
    ]));

  it("a switch in place of a path is warned of, with the file that it names", async () => {
    const file = fileOf("audit-log: true\n");
    expect(await slipsOf(["--config", file])).toEqual([
      `--audit-log is "true" (from ${file}): that is a path, not a switch, so the node writes to ${resolve("true")}`,
    ]);
  });

  it.each([
    ["--audit-log=", "--audit-log is empty: nothing is recorded"],
    ["--backup-dir=", "--backup-dir is empty: the node makes no backups"],
    ["--data-dir=$HOME/q", `variables in it are not expanded, so the node writes to ${resolve("$HOME/q")}`],
    ["--etcd-advertise=a:1", "without --etcd-listen, etcd's API is not served"],
  ])("%s is warned of", async (flag, words) =>
    expect(await slipsOf([flag])).toEqual([expect.stringContaining(words)]),
  );

  it("ordinary values and options that are left out get no warning", async () =>
    expect(await slipsOf(["--audit-log", "-", "--backup-dir", "false", "--name", "on"])).toEqual([]));
});
