import { renameSync } from "node:fs";
import { join } from "node:path";
import { HistoryChanged } from "@quorate/sdk";
import * as v from "valibot";
import { it } from "vitest";
import { CliProcess, cli } from "../cli/cli-run.js";
import { eventually } from "../eventually.js";
import { collectWarnings } from "../warnings.js";
import { LocalCluster } from "./local-cluster.js";

const schemas = { url: v.optional(v.string(), "default") };
const patient = { requestTimeoutMs: 20_000, onStateChange: () => undefined };

it.for(["token", "password"])(
  "an application with a %s follows a restore, and returns when its first cluster does",
  async (credential, { expect }) => {
    const warnings = collectWarnings();
    await using cluster = await LocalCluster.start({ defaultTimeouts: true, nodes: 1 });
    await using anonymous = await cluster.connect({ ...patient, session: false });
    const { token } = await anonymous.auth.enable();
    const administer = () => cluster.connect({ ...patient, token, session: false });
    await using admin = await administer();
    await admin.auth.setRole("app", {
      rules: [{ path: "/app", recursive: true, rights: ["read", "watch", "write", "delete"] }],
    });
    await admin.auth.setUser("app", ["app"]);
    const password = "a long enough password";
    await admin.auth.setPassword("app", password);
    const { secret } = await admin.auth.createToken("app");
    const options = {
      ...patient,
      ...(credential === "token" ? { token: secret } : { user: "app", password }),
    };
    await using app = await cluster.connect(options);
    await using locking = await cluster.connect(options);
    const unusable = await locking.register("/app/locking", "b:1");
    const config = await app.config("/app/config", schemas);
    await config.publish({ url: "published" });
    await using watching = new CliProcess(["config", "watch", "/app/config", "--token", secret], cluster);
    await watching.prints(/published/);
    const seen: string[] = [];
    config.onChange(({ documents }) => seen.push(documents.url));
    const registration = await app.register("/app/service", "a:1");
    const lock = await locking.lock("/app/lock");
    const file = join(cluster.dir, "backup");
    expect(await cli(["backup", "create", file, "--token", token], cluster)).toMatchObject({ code: 0 });

    const { dataDir } = cluster.node(0);
    await cluster.kill(0);
    renameSync(dataDir, `${dataDir}.old`);
    cluster.launch(0);
    await using restored = await administer();
    const service = await restored.discover("/app/service");
    // The empty cluster does not check credentials, so it could be any other.
    await eventually(
      () => config.stale && lock.signal.aborted && warnings.codes().includes("QUORATE_HISTORY_REJECTED"),
    );
    expect(service.instances).toEqual([]);
    await expect(locking.put("/app/key", "1")).rejects.toBeInstanceOf(HistoryChanged);
    {
      await using early = await cluster.connect(patient);
      await early.lock("/app/lock");
      expect(await cli(["backup", "restore", file], cluster)).toMatchObject({ code: 1 });
    }
    expect(await cli(["backup", "restore", file], cluster)).toMatchObject({ code: 0 });
    await eventually(() => config.history === restored.historyId && !config.stale);
    await eventually(() => unusable.signal.aborted);
    await registration.update({ load: 1 });
    await eventually(() => service.pick()?.load === 1);

    await cluster.kill(0);
    cluster.launch(0, ["--data-dir", `${dataDir}.old`]);
    const first = await admin.discover("/app/service");
    await eventually(() => config.history === app.historyId && first.pick()?.load === 1);
    expect(new Set(seen)).toEqual(new Set(["published"]));
    watching.signal("SIGINT");
    expect((await watching.end()).stdout).not.toContain("{}");
    expect(new Set(warnings.codes())).toEqual(
      new Set(["QUORATE_HISTORY_REJECTED", "QUORATE_HISTORY_MOVED", "HISTORY_CHANGED"]),
    );
  },
);

it("`config watch` takes each document of a new history, and keeps those that it lacks", async ({
  expect,
}) => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true, nodes: 1 });
  for (const name of ["a", "b"]) await cli(["config", "set", "/c", name, "1"], cluster);
  await using watching = new CliProcess(["config", "watch", "/c"], cluster);
  await watching.prints(/\{"a":1,"b":1\}/);
  await cluster.kill(0);
  cluster.launch(0, ["--data-dir", join(cluster.dir, "empty")]);
  await cluster.waitForLeader();
  await cli(["config", "set", "/c", "a", "2"], cluster);
  await watching.prints(/\{"a":2,"b":1\}/);
  watching.signal("SIGINT");
  expect((await watching.end()).stderr).toContain("the new cluster lacks b");
});
