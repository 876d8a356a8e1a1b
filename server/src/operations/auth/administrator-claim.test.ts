import pino from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { Failure } from "../../node/failure.ts";
import { authKey, authOnKey, type Command, type Result } from "../../state-machine/index.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { Audit, type AuditRecord } from "../observers/audit.ts";
import { applyClaim, type Claim, type ClaimParts } from "./administrator-claim.ts";

const claim: Claim = { user: "anna", id: "t", hash: "ab".repeat(32), createdMs: 1 };

/** A node with a pending `quorate auth regain` request. Its cluster may have no leader. */
class Claimed {
  readonly state = new TestMachine().enableAuth("root");
  readonly records: AuditRecord[] = [];
  readonly done: string[] = [];
  failure: Failure | undefined;
  stop: () => void = () => undefined;

  carryOut(): Promise<void> {
    const node = {
      machine: this.state.machine,
      entryApplied: () => Promise.resolve(),
      read: (fresh: (failure?: Failure) => void) => fresh(this.failure),
      submit: (command: Command, told: (result: Result) => void) => {
        this.done.push("submitted");
        told(this.state.command(command));
      },
      onStop: (stop: () => void) => {
        this.stop = stop;
        return () => undefined;
      },
    } as unknown as ClaimParts["node"];
    const sink = { append: (record: AuditRecord) => void this.records.push(record) };
    return applyClaim(claim, {
      node,
      logger: pino({ level: "silent" }),
      audit: new Audit(sink, () => "n1"),
      forget: () => void this.done.push("forgotten"),
    });
  }
}

let claimed: Claimed;

beforeEach(() => {
  vi.useFakeTimers();
  claimed = new Claimed();
});

afterEach(() => {
  vi.useRealTimers();
});

it("an `auth regain` request creates an administrator once, and is audited", async () => {
  await claimed.carryOut();
  const { auth } = claimed.state.machine;
  expect(auth.person("anna")?.isAdministrator).toBe(true);
  expect(auth.token(claim.hash)).toMatchObject({ user: "anna", id: "t", expiresMs: 0 });
  // The claim is deleted first, so that a crash in between cannot revive a revoked token.
  expect(claimed.done).toEqual(["forgotten", "submitted"]);
  expect(claimed.records).toMatchObject([
    { node: "n1", user: "", call: "auth regain", subjects: ["anna"], outcome: "ok" },
  ]);
});

it("an `auth regain` request waits for a leader until the node stops", async () => {
  claimed.failure = { kind: "failure", code: "NO_QUORUM", message: "no leader" } as Failure;
  const first = claimed.carryOut();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(claimed.done).toEqual([]);
  claimed.stop();
  await vi.advanceTimersByTimeAsync(2_000);
  await first;
  const second = claimed.carryOut();
  await vi.advanceTimersByTimeAsync(2_000);
  claimed.failure = undefined;
  await vi.advanceTimersByTimeAsync(2_000);
  await second;
  expect(claimed.done).toEqual(["forgotten", "submitted"]);
});

it("an `auth regain` request changes nothing while authentication is off", async () => {
  claimed.state.by("root", del(authOnKey));
  await claimed.carryOut();
  expect(claimed.done).toEqual(["forgotten"]);
  expect(claimed.state.machine.auth.person("anna")).toBeUndefined();
});

it("an `auth regain` request for an existing user preserves its roles, tokens and rate limit", async () => {
  claimed.state.by("root", put(authKey("role", "some"), '{"administrator":false,"rules":[]}'));
  claimed.state.by(
    "root",
    put(authKey("user", "anna"), '{"id":"7","roles":["some"],"requestsPerSecondMax":9}'),
  );
  await claimed.carryOut();
  const [entry] = claimed.state.range(authKey("user", "anna")).entries;
  expect(JSON.parse(String(entry?.entry?.value))).toEqual({
    id: "7",
    roles: ["some", "administrator"],
    requestsPerSecondMax: 9,
  });
});
