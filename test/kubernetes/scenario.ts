import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { root } from "../simulator/build/bundle.js";
import type { Certificates } from "./certificates.js";
import { awaitVoters, deleteAllPods, deleteVolume, restartInTurn, restartOne, scale } from "./events.js";
import { Installation } from "./installation.js";
import { Workload } from "./workload.js";

/** The configuration of a test run. */
export interface Scenario {
  readonly kubeconfig: string;
  readonly image: string;
  readonly previousImage: string;
  readonly previousChart: string;
  /** Undefined for a run without TLS and authentication. */
  readonly certificates: Certificates | undefined;
}

const chart = join(root, "deploy/helm/quorate");

/** Runs an upgraded and a new installation through lifecycle events, under client load. */
export async function runScenario({
  kubeconfig,
  image,
  previousImage,
  previousChart,
  certificates,
}: Scenario): Promise<void> {
  const isSecure = certificates !== undefined;
  const suffix = randomBytes(3).toString("hex");
  using upgraded = new Installation(kubeconfig, `quorate-upgraded-${suffix}`);
  using fresh = new Installation(kubeconfig, `quorate-new-${suffix}`);
  const workloads = new Map<Installation, Workload>();

  const values = (name: string, secure: string): string[] => [
    ...["--wait", "--set", `machinesApart=false,cpu=50m${isSecure ? `,${secure}` : ""}`],
    ...["--set-string", name.replace(/^(.*):(.*)$/, "image.repository=$1,image.tag=$2")],
  ];
  const startClient = async (installation: Installation): Promise<void> => {
    const workload = new Workload(installation);
    workloads.set(installation, workload);
    await workload.start(image, isSecure);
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

  await step("upgrade from the previous release", async () => {
    certificates?.issue(upgraded, 100);
    upgraded.helm("install", "quorate", previousChart, ...values(previousImage, "tlsSecret=all-tls"));
    const ids = await awaitVoters(upgraded, 3);
    if (isSecure) {
      const { token } = JSON.parse(upgraded.quorate("auth", "enable", "--output", "json"));
      upgraded.apply("Secret", "root", { stringData: { token } });
    }
    await startClient(upgraded);
    const before = upgraded.pods();
    upgraded.helm(
      "upgrade",
      "quorate",
      chart,
      "--reuse-values",
      ...values(image, "auth.existingSecret=root"),
    );
    assert.deepEqual(await awaitVoters(upgraded, 3, before), ids);
  });
  await step("install beside it, and helm test", async () => {
    certificates?.issue(fresh, 100);
    fresh.apply("Secret", "root", { stringData: { token: `${randomBytes(32).toString("hex")}\n` } });
    fresh.helm(
      "install",
      "quorate",
      chart,
      ...values(image, "tls.clientSecret=client-tls,tls.peerSecret=peer-tls,auth.existingSecret=root"),
    );
    fresh.helm("test", "quorate");
    assert.equal(JSON.parse(fresh.quorate("auth", "whoami", "--output", "json")).enabled, isSecure);
    await startClient(fresh);
  });
  await step("all pods of both installations deleted", () => deleteAllPods([upgraded, fresh]), {
    hadMajority: false,
  });
  await step("a volume of the upgraded installation deleted", () => deleteVolume(upgraded, 0));
  workloads.delete(upgraded);
  upgraded[Symbol.dispose]();

  await step("one pod deleted", () => restartOne(fresh));
  if (certificates !== undefined) {
    await step("certificates renewed", async () => {
      certificates.issue(fresh, 200);
      await certificates.awaitInUse(fresh);
    });
  }
  await step("rolling restart", () => restartInTurn(fresh));
  for (const replicas of [5, 3, 5]) await step(`replicas=${replicas}`, () => scale(fresh, chart, replicas));
  await step("the volume of an added node deleted", () => deleteVolume(fresh, 4));
}
