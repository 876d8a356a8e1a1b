import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { root } from "../simulator/build/bundle.ts";
import { connectApplication } from "./application.ts";
import type { Certificates } from "./certificates.ts";
import { checkCopy, copyVolumes, recoverTwice, restoreBackup, restoreSnapshot } from "./disasters.ts";
import {
  awaitVoters,
  deleteAllPods,
  deleteVolume,
  failToShrink,
  replaceEveryVolume,
  restartOne,
  restartOneByOne,
  scale,
} from "./events.ts";
import { Installation } from "./installation.ts";
import { Manual } from "./manual.ts";
import { checkStranger } from "./stranger.ts";
import {
  awaitLevel,
  changeVersion,
  repairRollout,
  rollBackTooFar,
  runUnderQuota,
  upgradeDuringReplacement,
} from "./upgrades.ts";
import { Workload } from "./workload.ts";

/**
 * What a new installation is given: nothing, its own secrets, or `insecure=true`. The one that is upgraded
 * has secrets in the second mode, and is open in the others.
 */
export const modes = ["default", "own-secrets", "insecure"] as const;

/** The configuration of a test run. */
export interface Scenario {
  readonly kubeconfig: string;
  readonly image: string;
  readonly previousImage: string;
  readonly previousChart: string;
  readonly mode: (typeof modes)[number];
  /** The CAs of the mode `own-secrets`. */
  readonly certificates: Certificates | undefined;
}

const chart = join(root, "deploy/helm/quorate");

/** Runs an upgraded and a new installation through lifecycle events, under client load. */
export async function runScenario({
  kubeconfig,
  image,
  previousImage,
  previousChart,
  mode,
  certificates,
}: Scenario): Promise<void> {
  const hasOwnSecrets = mode === "own-secrets";
  const suffix = randomBytes(3).toString("hex");
  using upgraded = new Installation(kubeconfig, `quorate-upgraded-${suffix}`);
  using fresh = new Installation(kubeconfig, `quorate-new-${suffix}`);
  using manual = new Manual(image);
  const workloads = new Map<Installation, Workload>();

  const values = (name: string, ...more: string[]): string[] => [
    ...["--set", ["machinesApart=false", "cpu=50m", ...more].join()],
    ...["--set-string", name.replace(/^(.*):(.*)$/, "image.repository=$1,image.tag=$2")],
  ];
  const secrets = hasOwnSecrets
    ? { tls: "client-tls", peerTls: "peer-tls", token: "root" }
    : { tls: "quorate-client-tls", peerTls: "quorate-peer-tls", token: "quorate-root" };
  const security =
    mode === "insecure"
      ? "insecure=true"
      : `tls.clientSecret=${secrets.tls},tls.peerSecret=${secrets.peerTls},auth.existingSecret=${secrets.token}`;
  const newValues = mode === "default" ? values(image) : values(image, security);
  const rootToken = `${randomBytes(32).toString("hex")}\n`;
  const install = (installation: Installation, flags = ["--wait"]): void => {
    certificates?.issue(installation, 100);
    installation.apply("Secret", "root", { stringData: { token: rootToken } });
    installation.helm("install", "quorate", chart, ...newValues, ...flags);
  };
  const stopClient = (installation: Installation): void => {
    workloads.get(installation)?.stop();
    workloads.delete(installation);
  };
  const startClient = async (installation: Installation): Promise<void> => {
    const workload = new Workload(installation);
    workloads.set(installation, workload);
    const isOpen = mode === "insecure" || (installation === upgraded && !hasOwnSecrets);
    await workload.start(image, isOpen ? undefined : secrets);
  };
  const step = async (
    title: string,
    work: () => Promise<unknown>,
    { hadMajority = true } = {},
  ): Promise<void> => {
    const startMs = performance.now();
    try {
      const result = await work();
      const notes = typeof result === "string" ? [result] : [];
      for (const workload of workloads.values()) notes.push(await workload.check({ hadMajority }));
      console.log(
        `ok  ${title} (${Math.round((performance.now() - startMs) / 1_000)} s): ${notes.join("; ")}`,
      );
    } catch (error) {
      console.log(`FAILED  ${title}: ${String(error)}`);
      for (const each of [upgraded, fresh]) console.log(each.describe());
      throw error;
    }
  };

  const upgradeCommand = ["upgrade", "quorate", chart, "--reuse-values", ...values(image)];
  const acceptedUpgrade = [...upgradeCommand, ...(hasOwnSecrets ? [] : ["--set", "insecure=true"])];
  const upgrade = async (): Promise<void> => {
    if (!hasOwnSecrets) assert.throws(() => upgraded.helm(...upgradeCommand), /set insecure=true/);
    await changeVersion(upgraded, image, acceptedUpgrade);
  };

  await step("a namespace with a quota", async () => {
    using limited = new Installation(kubeconfig, `quorate-quota-${suffix}`);
    await runUnderQuota(limited, chart, (flags) => install(limited, flags));
  });
  let isLevelRaised = false;
  await step("upgrade from the previous release", async () => {
    certificates?.issue(upgraded, 100);
    upgraded.apply("Secret", "root", { stringData: { token: rootToken } });
    upgraded.helm(
      "install",
      "quorate",
      previousChart,
      "--wait",
      ...values(previousImage, ...(hasOwnSecrets ? ["tlsSecret=all-tls", "auth.existingSecret=root"] : [])),
    );
    await startClient(upgraded);
    const previousLevel = await awaitLevel(upgraded);
    await upgrade();
    isLevelRaised = (await awaitLevel(upgraded)) > previousLevel;
  });
  if (isLevelRaised) {
    await step("a rollback that the feature level stops, and its repair", () =>
      rollBackTooFar(upgraded, acceptedUpgrade),
    );
  } else {
    await step("helm rollback to it", () =>
      changeVersion(upgraded, previousImage, ["rollback", "quorate", "1"]),
    );
    await step("upgrade again", upgrade);
  }
  await step("install beside it, and helm test", async () => {
    install(fresh);
    fresh.helm("test", "quorate");
    assert.equal(
      JSON.parse(fresh.quorate("auth", "whoami", "--output", "json")).enabled,
      mode !== "insecure",
    );
    await startClient(fresh);
  });
  await step("all pods of both installations deleted", () => deleteAllPods([upgraded, fresh]), {
    hadMajority: false,
  });
  await step("a volume of the upgraded installation deleted", () => deleteVolume(upgraded, 0));
  workloads.delete(upgraded);
  upgraded[Symbol.dispose]();

  if (mode !== "insecure") {
    await step("a stranger's pod calls every port", () => checkStranger(fresh, image, manual.directory));
    await step("an application's credentials", () => connectApplication(fresh, manual));
  }
  await step("one pod deleted", () => restartOne(fresh));
  if (certificates !== undefined) {
    await step("certificates renewed", async () => {
      certificates.issue(fresh, 200);
      await certificates.awaitInUse(fresh);
    });
  }
  await step("rolling restart", () => restartOneByOne(fresh));
  await step("a copy of the volumes in another namespace", async () => {
    using copy = new Installation(kubeconfig, `quorate-copy-${suffix}`);
    stopClient(fresh);
    await copyVolumes(fresh, copy, image, manual);
    await startClient(fresh);
    // The copied users know only the original's token.
    if (mode === "default") {
      const { data } = JSON.parse(fresh.kubectl("get", "secret", secrets.token, "--output", "json"));
      copy.apply("Secret", secrets.token, { data });
    }
    install(copy);
    await checkCopy(fresh, copy);
  });
  await step("all volumes replaced in turn", () => replaceEveryVolume(fresh, manual));
  await step("an upgrade during a replacement", () => upgradeDuringReplacement(fresh, chart));
  await step("a rollout that a bad option stopped, and its repair", () => repairRollout(fresh, chart));
  for (const replicas of [5, 3, 5]) await step(`replicas=${replicas}`, () => scale(fresh, chart, replicas));
  await step("the volume of an added node deleted", () => deleteVolume(fresh, 4));
  await step("a failed upgrade to three nodes, and back to five", () => failToShrink(fresh, chart));
  const reinstall = async (): Promise<void> => {
    const before = fresh.pods();
    fresh.helm("uninstall", "quorate", "--wait");
    install(fresh);
    await awaitVoters(fresh, 3, before);
    fresh.helm("test", "quorate");
  };
  await step("three nodes installed on the volumes of five", reinstall, { hadMajority: false });

  stopClient(fresh);
  await step("a recovery that is killed and run again", () => recoverTwice(fresh, manual));
  await step("all volumes lost, and a snapshot restored", () => restoreSnapshot(fresh, manual));
  await step("a new start, and a backup restored", () => restoreBackup(fresh, manual, () => install(fresh)));
  await step("helm template and kubectl apply, with 5, 3 and 5 nodes", async () => {
    fresh.helm("uninstall", "quorate", "--wait");
    for (const replicas of [5, 3, 5]) {
      const template = `helm template quorate '${chart}' ${values(image, security).join(" ")} --set replicas=${replicas}`;
      fresh.shell(`${template} | kubectl apply --filename -`, manual.directory);
      await awaitVoters(fresh, replicas);
    }
  });
}
