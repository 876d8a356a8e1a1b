import { type MutationId, OutcomeUnknown, QuorateError } from "@quorate/sdk";
import { expect, it } from "vitest";
import { sleep } from "../eventually.js";
import { LocalCluster } from "./local-cluster.js";

const PUTS = 40;

it("reports a final, correct outcome for every write that timed out during a failure", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using quorate = await cluster.connect({ sessionTtlMs: 60_000 });
  const given: { readonly path: string; readonly mutation: MutationId }[] = [];
  const certain = new Map<string, boolean>();
  const write = async (path: string): Promise<void> => {
    try {
      await quorate.put(path, "1", { timeoutMs: 400 });
      certain.set(path, true);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (!(error instanceof OutcomeUnknown)) certain.set(path, false);
      else if (error.mutation === undefined) throw error;
      else given.push({ path, mutation: error.mutation });
    }
  };
  const writes: Promise<void>[] = [];
  const leader = await cluster.waitForLeader();
  const others = [0, 1, 2].filter((i) => i !== leader);
  for (let i = 0; i < PUTS; i++) {
    // Halfway through, the leader loses its followers, and accepts writes that it cannot commit.
    if (i === PUTS / 2) await Promise.all(others.map((other) => cluster.kill(other)));
    writes.push(write(`/given-up/${i}`));
    await sleep(5);
  }
  await Promise.all(writes);
  for (const other of others) cluster.launch(other);
  await cluster.waitForLeader();

  expect(given.length).toBeGreaterThan(0);
  const applied = new Map(certain);
  // Another client can query the outcomes with the saved mutation IDs.
  await using other = await cluster.connect();
  for (const [at, { path, mutation }] of given.entries()) {
    const asking = at % 2 === 0 ? quorate : other;
    const outcome = await asking.outcome(JSON.parse(JSON.stringify(mutation)), { timeoutMs: 60_000 });
    if (outcome.kind === "applied") expect(outcome.result).toMatchObject({ kind: "put", path });
    expect(outcome.kind).not.toBe("forgotten");
    applied.set(path, outcome.kind === "applied");
  }
  // A write reported as not applied must not be applied later.
  await sleep(2_000);
  for (const [path, isApplied] of applied) {
    expect((await quorate.get(path)) !== undefined, path).toBe(isApplied);
  }
  const yes = given.filter(({ path }) => applied.get(path)).length;
  console.info(`${given.length} writes of unknown outcome: ${yes} applied, ${given.length - yes} not`);
  await cluster.waitForAgreement();
});
