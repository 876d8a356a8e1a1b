import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { isInstalled } from "../etcd/ecosystem/programs.ts";
import { cli } from "./cli-run.ts";

describe.runIf(isInstalled("etcdctl"))("the same words in etcdctl and quorate", () => {
  let cluster: LocalCluster;
  let client: Quorate;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ nodes: 1, etcd: true });
    client = await cluster.connect();
  });
  afterAll(async () => {
    await client.close();
    await cluster[Symbol.asyncDispose]();
  });

  const wordsOf = (line: string): string[] => line.split(" ").map((word) => word.replace('""', ""));
  const quorate = (line: string) => cli(wordsOf(line), { endpoints: cluster.endpoints });
  const etcdctl = (line: string) =>
    promisify(execFile)("etcdctl", [
      `--endpoints=${cluster.etcdEndpoints.join(",")}`,
      "--dial-timeout=60s",
      "--command-timeout=60s",
      ...wordsOf(line),
    ]);
  const keys = ["/app", "etcd:/app/", "etcd:/app//x", "/app/a", "/app/b/c", "/apple", "/dir/a", "etcd:bare"];
  const fill = () => Promise.all(keys.map((key) => client.put(key, `<${key}>`)));
  const valuesIn = ({ stdout }: { stdout: string }): string[] => stdout.match(/<.*?>/g) ?? [];

  /** The values that a command prints or deletes. */
  async function effectOf(run: typeof quorate | typeof etcdctl, line: string) {
    await fill();
    const end = await run(line);
    const left = valuesIn(await etcdctl('get "" --prefix'));
    const deleted = keys.map((key) => `<${key}>`).filter((value) => !left.includes(value));
    return { selected: [...valuesIn(end), ...deleted], stderr: end.stderr };
  }

  it.each([
    ...["get", "del"].flatMap((verb) =>
      ["/app", "/app/ --prefix", "--prefix=true /dir/", "/apple/ --prefix", "/app --prefix=false"].map(
        (rest) => `${verb} ${rest}`,
      ),
    ),
    "get / --prefix",
    'get "" --prefix',
    "get /app --command-timeout=60s",
  ])("`%s` selects the same keys", async (line) => {
    expect((await effectOf(quorate, line)).selected).toEqual((await effectOf(etcdctl, line)).selected);
  });

  it.each([
    "get /app --prefix",
    "del /app --prefix",
    'del "" --prefix',
    "del /app /b",
    "get /app /b",
    "del /app --from-key",
    "put /app 1 --prev-kv",
  ])("`%s` selects no other keys, and says that it differs", async (line) => {
    const [ours, theirs] = [await effectOf(quorate, line), await effectOf(etcdctl, line)];
    expect(theirs.selected).toEqual(expect.arrayContaining(ours.selected));
    expect(ours.stderr).toMatch(/warning|note|is empty|Unknown argument|no option/);
  });

  it.each(["ls", "history", "del --dry-run", "watch --initial --count 1"])(
    "`%s /app/ --prefix` leaves out /app",
    async (command) => {
      await fill();
      const { stdout } = await quorate(`${command} /app/ --prefix`);
      expect(stdout).toContain("/app/");
      expect(stdout).not.toMatch(/\/app\s/);
    },
  );

  it("deletes more children than a transaction holds, without touching their parent", async () => {
    const { revision } = await client.put("/many", "kept");
    await Promise.all(Array.from({ length: 300 }, (_, at) => client.put(`/many/${at}`, "")));
    const { stdout, stderr } = await quorate("del /many/ --prefix");
    expect(stderr + stdout).toMatch(/several transactions\ndeleted 300 keys/);
    expect((await client.get("/many"))?.modRevision).toBe(revision);
  });

  it("the hints for roles and users have the effects of etcdctl's commands", async () => {
    const state = async () => [(await quorate("role ls")).stdout, (await etcdctl("user get u")).stdout];
    for (const line of [
      "role add r",
      "user add u --no-password",
      "role grant-permission r read /a --prefix",
      "role grant-permission r write /b",
      "user grant-role u r",
    ])
      await etcdctl(line);
    const theirs = await state();
    for (const line of [
      "user delete u",
      "role delete r",
      "role set r --allow read,watch:prefix:/a --allow write,delete:/b",
      "user set u --role r",
    ]) {
      expect(await quorate(line)).toMatchObject({ code: 0, stderr: "" });
    }
    expect(await state()).toEqual(theirs);
    for (const line of ["role grant-permission r read /", "user grant-role u r"]) {
      expect((await quorate(line)).stderr).toContain("with all existing");
    }
  });

  it("the hints for revoking have the effects of etcdctl's commands", async () => {
    const stateAfter = async (run: typeof quorate | typeof etcdctl, ...lines: string[]) => {
      await quorate("role set v --allow read,watch:/a --allow write,delete:/b");
      await quorate("role set w");
      expect(await quorate("user set vic --role v --role w")).toMatchObject({ code: 0 });
      for (const line of lines) await run(line);
      return [(await quorate("role ls")).stdout, (await etcdctl("user get vic")).stdout];
    };
    expect(await stateAfter(quorate, "role set v --allow read,watch:/a", "user set vic --role v")).toEqual(
      await stateAfter(etcdctl, "role revoke-permission v /b", "user revoke-role vic w"),
    );
  });

  it.each([
    ["role set shop --allow watch,read:/a/", "--deny read:/secrets/"],
    ["role set admins", "--administrator"],
    ["user set ann --role shop", "--role admins"],
    ["quota set /q --keys 5", "--bytes 1000"],
  ])("`%s` names what it removes", async (line, removed) => {
    expect(await quorate(`${line} ${removed}`)).toMatchObject({ code: 0, stderr: "" });
    expect((await quorate(line)).stderr).toMatch(new RegExp(`^note: removed from [^:]*: ${removed}\n$`));
    expect((await quorate(line)).stderr).toBe("");
  });
});
