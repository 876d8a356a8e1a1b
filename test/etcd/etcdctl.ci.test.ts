import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";

const version = /etcdctl version: (\S+)/.exec(
  spawnSync("etcdctl", ["version"], { encoding: "utf8", env: { ...process.env, ETCDCTL_API: "3" } }).stdout ??
    "",
)?.[1];

let cluster: LocalCluster | undefined;
let endpoints = "";

/** Runs etcdctl with `input` on stdin and returns its output. */
async function etcdctl(command: string, input = "", at = endpoints): Promise<string> {
  const flags = ["--endpoints", at, "--dial-timeout", "60s", "--command-timeout", "60s"];
  const env = { ...process.env, ETCDCTL_API: "3" };
  const running = new TestProcess(["etcdctl", ...flags, ...command.split(" ")], { env, stdin: "pipe" });
  running.child.stdin.end(input);
  await running.ended;
  return running.output.trim();
}

beforeAll(async () => {
  if (version === undefined) return;
  cluster = await LocalCluster.start({ etcd: true });
  endpoints = cluster.etcdEndpoints.join(",");
});

afterAll(() => cluster?.[Symbol.asyncDispose]());

/** The commands to run, in order, with their expected output. */
const commands: readonly (readonly [command: string, written: RegExp, input?: string])[] = [
  ["put /a/x 1", /^OK$/],
  ["put /a/y 2", /^OK$/],
  ["put /a/x 3 --prev-kv", /^OK\n\/a\/x\n1$/],
  ["get /a/x", /^\/a\/x\n3$/],
  ["get --prefix /a/ --keys-only", /^\/a\/x\n\n\/a\/y$/],
  ["get --prefix /a/ --sort-by MODIFY --order DESCEND --limit 1", /^\/a\/x\n3$/],
  ["get --prefix /a/ --limit 1 --write-out fields", /"Count" : 2/],
  ["get /a/x --rev 1000000", /required revision is a future revision/],
  ["txn", /SUCCESS\s+OK\s+\/a\/x\s+4/, 'mod("/a/x") > "0"\n\nput /a/x 4\nget /a/x\n\nput /a/x 5\n\n'],
  ["del --prefix /a/", /^2$/],
  ["lease grant 100", /^lease [0-9a-f]{16} granted with TTL\(100s\)$/],
  ["lease list", /^found 1 leases/],
  ["put /l 1 --lease=LEASE", /^OK$/],
  ["lease timetolive LEASE --keys", /granted with TTL\(100s\), remaining\(\d+s\), attached keys\(\[\/l\]\)/],
  ["lease keep-alive --once LEASE", /keepalived with TTL\(100\)/],
  ["lease revoke LEASE", /revoked$/],
  ["get /l", /^$/],
  ["lease revoke LEASE", /requested lease not found/],
  ["lock /lock echo held", /held/],
  ["member list", /n1.*\n.*n2.*\n.*n3/],
  ["endpoint status --cluster --write-out table", /(3\.7\.\d+[\s\S]*){3}/],
  ["endpoint health --cluster", /(is healthy[\s\S]*){3}/],
  ["endpoint hashkv", /(, \d+[\s\S]*){3}/],
  ["alarm list", /^$/],
  ["defrag", /(Finished defragmenting[\s\S]*){3}/],
  ["compaction 5", /^compacted revision 5$/],
  ["get /a/x --rev 2", /required revision has been compacted/],
  ["role add reader", /^Role reader created$/],
  ["role grant-permission reader read --prefix /r/", /^Role reader updated$/],
  ["role get reader", /KV Read:\s+\[\/r\/, \/r0\)/],
  ["user add ann:ann-secret", /^User ann created$/],
  ["user grant-role ann reader", /^Role reader is granted to user ann$/],
  ["user add root:root-secret", /^User root created$/],
  ["role add root", /^Role root created$/],
  ["user grant-role root root", /^Role root is granted to user root$/],
  ["auth enable", /^Authentication Enabled$/],
  ["get /r/x", /user name is empty/],
  ["--user root:root-secret put /r/x 1", /^OK$/],
  ["--user ann:ann-secret get /r/x", /^\/r\/x\n1$/],
  ["--user ann:ann-secret put /r/x 2", /permission denied/],
  ["--user ann:ann-secret get --prefix /", /permission denied/],
  ["--user ann:wrong-secret get /r/x", /authentication failed, invalid user ID or password/],
  ["--user root:root-secret auth disable", /^Authentication Disabled$/],
];

describe(version === undefined ? "without etcdctl on PATH, nothing" : `etcdctl ${version}`, () => {
  it("etcdctl commands work against a three-node cluster", async () => {
    if (version === undefined) {
      console.warn("no etcdctl on PATH: its commands are not tried");
      return;
    }
    const wrong: string[] = [];
    let lease = "";
    for (const [command, written, input] of commands) {
      const text = await etcdctl(command.replace("LEASE", lease), input);
      lease ||= /^lease (\w+) granted/.exec(text)?.[1] ?? "";
      if (!written.test(text)) wrong.push(`${command}\n${text}`);
    }
    expect(wrong).toEqual([]);
    const file = `${cluster?.dir}/saved`;
    const [one = ""] = endpoints.split(",");
    expect(await etcdctl(`snapshot save ${file}`, "", one)).toMatch(/Snapshot saved at/);
    expect(await cli(["backup", "verify", file])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("1 key"),
    });
  });

  it("etcdctl's member commands print the same information as with etcd", async () => {
    if (cluster === undefined) return;
    const idIn = (text: string, line: RegExp, column: number): string =>
      text
        .split("\n")
        .find((each) => line.test(each))
        ?.split(", ")[column] ?? "";
    const leader = idIn(await etcdctl("endpoint status"), /true, false/, 1);
    expect(await etcdctl(`move-leader ${leader}`)).toMatch(/^Leadership transferred/);
    expect(await etcdctl(`member promote ${leader}`)).toMatch(/can only promote a learner member$/);
    const port = await unusedPort();
    expect(await cli(["member", "add", "n4", `127.0.0.1:${port}`], cluster)).toMatchObject({ code: 0 });
    let learner = "";
    await eventually(async () => {
      learner = idIn(await etcdctl("member list"), /, unstarted, /, 0);
      return learner !== "";
    }, "a member that has not started");
    expect(await etcdctl(`member promote ${learner}`)).toMatch(/which is in sync with leader$/);
    for (const id of [learner, "1234"])
      expect(await etcdctl(`move-leader ${id}`)).toMatch(/bad leader transferee$/);
  });
});
