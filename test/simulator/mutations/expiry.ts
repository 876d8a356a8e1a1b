import type { Mutation } from "./mutation.ts";

const route = "server/src/node/requests/proposal-route.ts";

/** Bugs in keys with a TTL, and in the times of changes. */
export const expiryMutations: readonly Mutation[] = [
  {
    name: "elapsed-time-by-wall-clock",
    wrong: "a leader measures its term with its wall clock, so a clock that jumps ahead expires keys",
    violates: ["TTL"],
    theme: "expiry",
    edits: [
      { file: route, find: "{ term, sinceMs: performance.now() }", replace: "{ term, sinceMs: Date.now() }" },
      {
        file: route,
        find: "Math.floor(performance.now() - this.#led.sinceMs)",
        replace: "Math.max(0, Date.now() - this.#led.sinceMs)",
      },
    ],
  },
  {
    name: "outage-counts-against-new-keys",
    wrong: "a node's elapsed time runs on between two leaders, although later deadlines leave that time out",
    violates: ["TTL"],
    theme: "expiry",
    options: { leadershipMs: 3_000 },
    edits: [
      {
        file: "server/src/node/leases/key-deadlines.ts",
        find: "this.#last = { stamps, elapsedMs, nowMs };",
        replace:
          "this.#last = { stamps, elapsedMs, nowMs: Math.min(nowMs, (this.#last?.nowMs ?? nowMs) + elapsedMs - (this.#last?.elapsedMs ?? elapsedMs)) };",
      },
    ],
  },
  {
    name: "overwritten-key-keeps-its-lease",
    wrong: "the lease of a put with a TTL remains after its key was overwritten or deleted",
    violates: ["TTL"],
    theme: "expiry",
    edits: [
      { file: "server/src/state-machine/leases/lease.ts", find: "this.#emptied.push(left);", replace: "{}" },
    ],
  },
  {
    name: "times-never-decrease",
    wrong: "a leader clamps its times, so a clock that was a year ahead spoils all later ones",
    violates: ["TIME"],
    theme: "expiry",
    edits: [
      {
        file: route,
        find: "Math.max(1, reportedTimeMs())",
        replace: "(this.latestMs = Math.max(this.latestMs ?? 1, reportedTimeMs()))",
      },
    ],
  },
  {
    name: "delete-event-without-time",
    wrong: "the event of a delete has no time",
    violates: ["WATCH"],
    theme: "expiry",
    edits: [
      {
        file: "server/src/api/native/responses/watch-replies.ts",
        find: "change.deletedAtMs ?? 0",
        replace: "0",
      },
    ],
  },
];
