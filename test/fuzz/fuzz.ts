import * as fc from "fast-check";
import type { LocalCluster } from "../cluster/local-cluster.ts";
import { type Answer, FuzzClient } from "./fuzz-client.ts";
import type { Input, Surface } from "./surfaces.ts";

/** Maximum inputs in flight. */
const IN_FLIGHT_MAX = 32;

/** Number of inputs generated per batch. */
const BATCH = 500;

/** Outcomes that count as bugs: an internal error, or a timeout. */
const findings = new Set(["INTERNAL", "gRPC INTERNAL", "gRPC UNKNOWN", "500", "no answer"]);
const NONE_IN_TIME = "gRPC DEADLINE_EXCEEDED";

/** gRPC's own error for an undecodable message. */
const UNREADABLE = "Error deserializing request";

function isFinding({ code, details }: Answer, { losesAnswers = false }: Surface): boolean {
  if (code === NONE_IN_TIME) return !losesAnswers;
  return findings.has(code) && details !== UNREADABLE;
}

/** An input that got an unacceptable response. */
export interface Finding {
  readonly input: Input;
  readonly answer: Answer;
}

/** The result of fuzzing one surface. */
export interface Fuzzed {
  /** The count of each response code. */
  readonly answers: ReadonlyMap<string, number>;
  readonly findings: readonly Finding[];
}

/** How many inputs are sent, and to which node. */
export interface FuzzOptions {
  readonly seed: number;
  readonly inputs: number;
  /** Index of the node. */
  readonly node: number;
  /** A user's token, sent along so that inputs get past authentication; none by default. */
  readonly token?: string;
}

/** Fuzzes one interface of a node with inputs determined by the seed. Stops soon after the first finding. */
export async function fuzz(
  cluster: LocalCluster,
  surface: Surface,
  { seed, inputs, node: index, token }: FuzzOptions,
): Promise<Fuzzed> {
  const node = cluster.node(index);
  const own = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const port = { client: node.clientPort, peer: node.peerPort, http: node.httpPort }[surface.port];
  using fuzzClient = new FuzzClient(`127.0.0.1:${port}`);
  const answers = new Map<string, number>();
  const found: Finding[] = [];
  for (let done = 0; done < inputs && found.length === 0; done += BATCH) {
    const batch = await fc.sample(surface.inputs, {
      seed: seed + done,
      numRuns: Math.min(BATCH, inputs - done),
    });
    const say = async (): Promise<void> => {
      for (let input = batch.pop(); input !== undefined; input = batch.pop()) {
        const answer =
          surface.port === "http"
            ? await fuzzClient.send(Buffer.concat(input.messages))
            : await fuzzClient.call(
                { ...input, headers: { ...own, ...input.headers } },
                surface.isStream === true,
              );
        answers.set(answer.code, (answers.get(answer.code) ?? 0) + 1);
        if (isFinding(answer, surface)) found.push({ input, answer });
      }
    };
    await Promise.all(Array.from({ length: IN_FLIGHT_MAX }, say));
  }
  return { answers, findings: found };
}

/** Describes a finding, with what is needed to reproduce it. */
export function findingText({ input, answer }: Finding): string {
  const bytes = input.messages.map((message) => message.toString("hex").slice(0, 400)).join(" ");
  return `${input.path} ${JSON.stringify(input.headers)} ${bytes}\n  -> ${answer.code}: ${answer.details}`;
}
