import { create } from "@bufbuild/protobuf";
import { pino } from "pino";
import { expect, it } from "vitest";
import { PeerMessageSchema } from "#proto";
import { BadLinkWarning } from "./bad-link-warning.ts";
import { LinkSurvey } from "./link-survey.ts";

const TICK_MS = 25;
const RETRANSMIT_MS = 230;
const LEADER = 1;
const voters = [1, 2, 3, 4, 5];
const seeds = Array.from({ length: 3 }, (_, i) => i + 1);

interface Conditions {
  /** The share of packets that a link loses. */
  readonly loss: (a: number, b: number) => number;
  readonly commitMs: number;
  readonly oneWayMs?: number;
  /** Whether the leader's event loop is blocked. */
  readonly isBusy?: (nowMs: number) => boolean;
}

/** Runs five nodes for a minute over a model of TCP. Returns when the leader first warned, if it did. */
function warningMs(seed: number, { loss, commitMs, oneWayMs = 15, isBusy }: Conditions): number | undefined {
  let [nowMs, state] = [0, seed * 7_919];
  const random = (): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const inFlight: { readonly atMs: number; readonly to: number; readonly deliver: () => void }[] = [];
  const lastArrivalMs = new Map<string, number>();
  const surveys = voters.map((self): LinkSurvey => {
    const queue: ConstructorParameters<typeof LinkSurvey>[0]["outbox"]["queue"] = (to, content) => {
      let atMs = nowMs + oneWayMs;
      for (let waitMs = RETRANSMIT_MS; random() < loss(self, to); waitMs *= 2) atMs += waitMs;
      atMs = Math.max(atMs, lastArrivalMs.get(`${self} ${to}`) ?? 0);
      lastArrivalMs.set(`${self} ${to}`, atMs);
      const { message } = create(PeerMessageSchema, { message: content });
      if (message.case !== "linkProbe" && message.case !== "linkProbeResult") expect.unreachable();
      inFlight.push({ atMs, to, deliver: () => surveys[to - 1]?.receive(self, message) });
    };
    const configuration = {
      members: voters.map((id) => ({ id, name: "", address: "", role: "voter" as const })),
    };
    return new LinkSurvey({
      self,
      raft: { configuration, isLeader: self === LEADER },
      outbox: { queue },
      tickMs: TICK_MS,
    });
  });
  let foundMs: number | undefined;
  const follower = { standing: "voter", state: "replicate", active: true, caughtUp: true } as const;
  const warning = new BadLinkWarning({
    self: LEADER,
    raft: {
      isLeader: true,
      status: () => ({ lastIndex: nowMs + commitMs, commitIndex: nowMs }),
      followers: () => voters.slice(1).map((id) => ({ id, matchIndex: nowMs, ...follower })),
    },
    survey: surveys[0] ?? expect.unreachable(),
    logger: pino(
      { level: "warn" },
      {
        write: () => {
          foundMs ??= nowMs;
        },
      },
    ),
    ...{ tickMs: TICK_MS, electionTimeoutMs: 1_000 },
  });
  for (; nowMs < 60_000 && foundMs === undefined; nowMs += TICK_MS) {
    const runs = (id: number): boolean => id !== LEADER || isBusy?.(nowMs) !== true;
    for (const message of inFlight.splice(0)) {
      if (message.atMs <= nowMs && runs(message.to)) message.deliver();
      else inFlight.push(message);
    }
    for (const id of voters.filter(runs)) surveys[id - 1]?.tick();
    if (runs(LEADER)) warning.tick();
  }
  return foundMs;
}

const lossAt = (node: number, share: number) => (a: number, b: number) =>
  a === node || b === node ? share : 0;

it("a leader that loses a fifth of its packets warns within ten seconds", () => {
  for (const seed of seeds)
    expect(warningMs(seed, { loss: lossAt(LEADER, 0.2), commitMs: 800 })).toBeLessThan(10_000);
});

it.each<[string, Conditions]>([
  ["all links lose 5 % of their packets", { loss: () => 0.05, commitMs: 800 }],
  ["all links lose 20 % of their packets", { loss: () => 0.2, commitMs: 800 }],
  ["one follower loses packets", { loss: lossAt(2, 0.2), commitMs: 800 }],
  ["its commits are fast despite lost packets", { loss: lossAt(LEADER, 0.2), commitMs: 100 }],
  ["all links are long", { loss: () => 0, commitMs: 800, oneWayMs: 300 }],
  ["load blocks its event loop", { loss: () => 0, commitMs: 2_000, isBusy: (nowMs) => nowMs % 500 < 400 }],
])("a leader does not blame its links if %s", (_, conditions) => {
  expect(seeds.flatMap((seed) => warningMs(seed, conditions) ?? [])).toEqual([]);
});
