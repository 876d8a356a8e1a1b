// A short comparison that needs no etcd, because it uses etcd's recorded responses for one seed.
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import type { EtcdClient } from "../etcd-client.ts";
import { Authenticating } from "./auth-run.ts";
import { authSteps } from "./auth-steps.ts";
import { type Compared, compared, textOf } from "./comparison.ts";
import { type Transcript, transcriptOf } from "./run.ts";
import { steps } from "./steps.ts";

/** The recording: a header line, then one line per sequence of steps. */
const FILE = fileURLToPath(new URL("recording.jsonl", import.meta.url));

const keySequences = await fc.sample(steps, { seed: 1, numRuns: 15 });
const authSequences = await fc.sample(authSteps, { seed: 1, numRuns: 5 });
const sequences = [...keySequences, ...authSequences];
const stepsHash = createHash("sha256").update(textOf(sequences)).digest("hex");

async function transcriptsOf(client: EtcdClient): Promise<Transcript[]> {
  const transcripts: Transcript[] = [];
  for (const given of keySequences) transcripts.push(await transcriptOf(client, given));
  await using authenticating = await Authenticating.begin(client);
  for (const given of authSequences) transcripts.push(await authenticating.transcriptOf(given));
  return transcripts;
}

/** Records the responses of an etcd of the given version. Returns the file. */
export async function record(etcd: EtcdClient, version: string): Promise<string> {
  const lines = [{ etcd: version, stepsHash }, ...(await transcriptsOf(etcd))];
  writeFileSync(FILE, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return FILE;
}

/**
 * Replays the recorded requests against Quorate, and compares each sequence.
 *
 * @throws Error if the generated steps differ from the recorded ones.
 */
export async function compareWithRecording(quorate: EtcdClient): Promise<Compared[]> {
  const [about = "{}", ...lines] = readFileSync(FILE, "utf8").trimEnd().split("\n");
  if ((JSON.parse(about) as { stepsHash?: string }).stepsHash !== stepsHash) {
    throw new Error("the steps have changed: with etcd 3.5 on PATH, run npm run compare-etcd -- --record");
  }
  // Round-trip through JSON, like the recording.
  const ours = JSON.parse(JSON.stringify(await transcriptsOf(quorate))) as Transcript[];
  return ours.map((transcript, at) =>
    compared(sequences[at] ?? [], transcript, JSON.parse(lines[at] ?? "") as Transcript),
  );
}
