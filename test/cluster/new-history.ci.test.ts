import { renameSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import { it } from "vitest";
import { type ConnectOptions, HistoryChanged } from "#sdk";
import { CliProcess, cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { collectWarnings } from "../warnings.ts";
import { LocalCluster } from "./local-cluster.ts";

const schemas = { url: v.optional(v.string(), "default") };
const patient = { requestTimeoutMs: 20_000, onStateChange: () => undefined };

/** Starts an application that reads, registers and locks, with the given credentials. */
async function startApplication(cluster: LocalCluster, name: string, credentials: ConnectOptions) {
  const app = await cluster.connect({ ...patient, ...credentials });
  const locking = await cluster.connect({ ...patient, ...credentials });
  const config = await app.config("/app/config", schemas);
  const seen: string[] = [];
  config.onChange(({ documents }) => seen.push(documents.url));
  return {
    app,
    locking,
    config,
    seen,
    unusable: await locking.register("/app/locking", `${name}:2`),
    registration: await app.register("/app/service", `${name}:1`),
    lock: await locking.lock(`/app/lock-${name}`),
    [Symbol.asyncDispose]: async () => void (await Promise.all([app.close(), locking.close()])),
  };
}

it("applications with a token and with a password follow a restore, and return when their first cluster does", async ({
  expect,
}) => {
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
  await using withToken = await startApplication(cluster, "token", { token: secret });
  await using withPassword = await startApplication(cluster, "password", { user: "app", password });
  const applications = [withToken, withPassword];
  await withToken.config.publish({ url: "published" });
  await eventually(() => withPassword.config.documents.url === "published");
  await using watching = new CliProcess(["config", "watch", "/app/config", "--token", secret], cluster);
  await watching.prints(/published/);
  const file = join(cluster.dir, "backup");
  expect(await cli(["backup", "create", file, "--token", token], cluster)).toMatchObject({ code: 0 });

  const { dataDir } = cluster.node(0);
  await cluster.kill(0);
  renameSync(dataDir, `${dataDir}.old`);
  cluster.launch(0);
  await using restored = await administer();
  const service = await restored.discover("/app/service");
  // The empty cluster continues no history, so it could be any other. Each of the four clients warns
  // once, so three warnings include both kinds of credentials.
  await eventually(() => warnings.codes().filter((code) => code === "QUORATE_HISTORY_REJECTED").length >= 3);
  await eventually(() => applications.every(({ config, lock }) => config.stale && lock.signal.aborted));
  expect(service.instances).toEqual([]);
  await Promise.all(
    applications.map(({ locking }) =>
      expect(locking.put("/app/key", "1")).rejects.toBeInstanceOf(HistoryChanged),
    ),
  );
  {
    await using early = await cluster.connect(patient);
    await early.lock("/app/lock");
    expect(await cli(["backup", "restore", file], cluster)).toMatchObject({ code: 1 });
  }
  expect(await cli(["backup", "restore", file], cluster)).toMatchObject({ code: 0 });
  for (const { config, unusable, registration } of applications) {
    await eventually(() => config.history === restored.historyId && !config.stale);
    await eventually(() => unusable.signal.aborted);
    await registration.update({ load: 1 });
  }
  const hasBoth = ({ instances }) => instances.filter(({ load }) => load === 1).length === 2;
  await eventually(() => hasBoth(service));

  await cluster.kill(0);
  cluster.launch(0, ["--data-dir", `${dataDir}.old`]);
  const first = await admin.discover("/app/service");
  await eventually(() => applications.every(({ app, config }) => config.history === app.historyId));
  await eventually(() => hasBoth(first));
  for (const { seen } of applications) expect(new Set(seen)).toEqual(new Set(["published"]));
  watching.signal("SIGINT");
  expect((await watching.end()).stdout).not.toContain("{}");
  expect(new Set(warnings.codes())).toEqual(
    new Set(["QUORATE_HISTORY_REJECTED", "QUORATE_HISTORY_MOVED", "HISTORY_CHANGED"]),
  );
});

it("`config watch` takes each document of a restored cluster, and keeps those that it lacks", async ({
  expect,
}) => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true, nodes: 1 });
  const file = join(cluster.dir, "backup");
  await cli(["config", "set", "/c", "a", "1"], cluster);
  await cli(["backup", "create", file], cluster);
  await cli(["config", "set", "/c", "b", "1"], cluster);
  await using watching = new CliProcess(["config", "watch", "/c"], cluster);
  await watching.prints(/\{"a":1,"b":1\}/);
  await cluster.kill(0);
  cluster.launch(0, ["--data-dir", join(cluster.dir, "empty")]);
  await cluster.waitForLeader();
  await cli(["backup", "restore", file], cluster);
  await cli(["config", "set", "/c", "a", "2"], cluster);
  await watching.prints(/\{"a":2,"b":1\}/);
  watching.signal("SIGINT");
  expect((await watching.end()).stderr).toContain("the new cluster lacks b");
});
