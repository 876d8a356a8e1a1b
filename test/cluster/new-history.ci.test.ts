import { renameSync } from "node:fs";
import { join } from "node:path";
import { HistoryChanged, PermissionDenied } from "@quorate/sdk";
import * as v from "valibot";
import { it } from "vitest";
import { CliProcess, cli } from "../cli/cli-run.js";
import { eventually } from "../eventually.js";
import { LocalCluster } from "./local-cluster.js";

const schemas = { url: v.optional(v.string(), "default") };
const patient = { requestTimeoutMs: 20_000, onStateChange: () => undefined };

it.concurrent.for(["token", "password"])(
  "an application with a %s follows a restore, and returns when its first cluster does",
  async (credential, { expect }) => {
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
    await using app = await cluster.connect({
      ...patient,
      ...(credential === "token" ? { token: secret } : { user: "app", password }),
    });
    const config = await app.config("/app/config", schemas);
    await config.publish({ url: "published" });
    await using watching = new CliProcess(["config", "watch", "/app/config", "--token", secret], cluster);
    await watching.prints(/published/);
    const seen: string[] = [];
    config.onChange(({ documents }) => seen.push(documents.url));
    const registration = await app.register("/app/service", "a:1");
    const lock = await app.lock("/app/lock");
    const file = join(cluster.dir, "backup");
    expect(await cli(["backup", "create", file, "--token", token], cluster)).toMatchObject({ code: 0 });

    const { dataDir } = cluster.node(0);
    await cluster.kill(0);
    renameSync(dataDir, `${dataDir}.old`);
    cluster.launch(0);
    await using restored = await administer();
    const service = await restored.discover("/app/service");
    await eventually(() => service.instances.length === 1 && config.stale);
    expect(lock.signal.aborted).toBe(true);
    await expect(app.put("/app/key", "1")).rejects.toBeInstanceOf(HistoryChanged);
    {
      await using early = await cluster.connect(patient);
      await early.lock("/app/lock");
      expect(await cli(["backup", "restore", file], cluster)).toMatchObject({ code: 1 });
    }
    expect(await cli(["backup", "restore", file], cluster)).toMatchObject({ code: 0 });
    await eventually(() => config.history === restored.historyId && !config.stale);
    // The restore turns authentication on. An earlier session is anonymous until the node closes it.
    await eventually(async () => {
      try {
        await registration.update({ load: 1 });
        return true;
      } catch (error) {
        if (error instanceof PermissionDenied) return false;
        throw error;
      }
    }, "the registration to use its credentials");
    await eventually(() => service.pick()?.load === 1);

    await cluster.kill(0);
    cluster.launch(0, ["--data-dir", `${dataDir}.old`]);
    const first = await admin.discover("/app/service");
    await eventually(() => config.history === app.historyId && first.pick()?.load === 1);
    expect(new Set(seen)).toEqual(new Set(["published"]));
    watching.signal("SIGINT");
    expect((await watching.end()).stdout).not.toContain("{}");
  },
);
