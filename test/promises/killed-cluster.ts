import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { messageOf } from "./data.ts";
import { type Broken, placeOf, unpack } from "./released.ts";

/** The directories of three nodes that were killed under load, and `expected.json`. */
export const CLUSTER_FILE = "cluster.tar.gz";

/** What the cluster had told its client when it was killed. */
export interface Answers {
  /** The revision of each acknowledged write, by key. All keys are below `/written`. */
  readonly revisions: Record<string, number>;
  /** The keys whose write was rejected by its fence. */
  readonly fenced: string[];
  readonly leases: string[];
}

/** Starts the current release on a killed cluster, and reports each kind of answer that no longer holds. */
export async function brokenCluster(version: string, archive: string, into: string): Promise<Broken[]> {
  unpack(archive, into);
  const answers: Answers = JSON.parse(readFileSync(join(into, "expected.json"), "utf8"));
  const broken: string[] = [];
  try {
    await using cluster = await LocalCluster.start({ data: into });
    await using client = await cluster.connect({ session: false });
    broken.push(...(await brokenAnswers(client, answers)));
    await cluster.waitForAgreement();
  } catch (error) {
    broken.push(`does not recover: ${messageOf(error)}`);
  }
  return broken.map((what) => ({
    what: `a killed cluster ${what}`,
    promised: placeOf(version, CLUSTER_FILE),
  }));
}

async function brokenAnswers(client: Quorate, { revisions, fenced, leases }: Answers): Promise<string[]> {
  const stored = new Map<string, number>();
  for await (const { path, modRevision } of client.walk("/written")) stored.set(path, modRevision);
  const live = new Set<string>();
  for await (const { id } of client.leases()) live.add(String(id));
  const wrong = {
    "loses or moves acknowledged writes": Object.keys(revisions).filter(
      (key) => stored.get(key) !== revisions[key],
    ),
    "stores writes that their fence rejected": fenced.filter((key) => stored.has(key)),
    "loses leases": leases.filter((id) => !live.has(id)),
  };
  return Object.entries(wrong)
    .filter(([, items]) => items.length > 0)
    .map(([what, items]) => `${what}: ${items.length}, such as ${items[0]}`);
}
