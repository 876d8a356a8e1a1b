import { beforeEach, expect, it } from "vitest";
import { noQuorum } from "../../node/failure.ts";
import { sessionless } from "../../node/requests/proposals.ts";
import { hashOf } from "../../node/tokens/new-token.ts";
import { authKey, authValue } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { changes, local, operationCalls, reads, stream } from "../calls.ts";
import { deleteOf } from "./auth-store.ts";
import { Callers } from "./callers.ts";
import { Guard } from "./guard.ts";

const secret = "quorate_root";
const tokenKey = authKey("token", hashOf(secret));
const calls = {
  put: [operationCalls.put, {}],
  get: [operationCalls.get, {}],
  serializableGet: [local(operationCalls.get), {}],
  keepAlive: [operationCalls.keepAlive, {}],
  watch: [stream, "stream"],
  listUsers: [reads("administrator"), {}],
  removeMember: [changes("administrator"), {}],
  snapshot: [changes("administrator"), "stream"],
  report: [local(reads("administrator")), {}],
};

let state: TestMachine;
let pendingReads = [];

beforeEach(() => {
  state = new TestMachine();
  pendingReads = [];
  state.run(
    put(tokenKey, authValue({ id: "t", user: "root", userId: "root", note: "", createdMs: 0, expiresMs: 0 })),
  );
});

function guardOf(freshness, settings?) {
  const node = { machine: state.machine, read: (done) => pendingReads.push(done), freshness };
  return new Guard(new Callers(node, settings), node);
}

/** Begins every call with root's token, and returns the outcomes, which fill in as the calls are decided. */
function begin(guard, address = "127.0.0.1:1") {
  const outcomes = {};
  for (const [name, [call, request]] of Object.entries(calls)) {
    guard.admit(call, { token: secret, certificateName: () => undefined }, address, request, (caller) => {
      outcomes[name] = caller.code ?? caller;
    });
  }
  return outcomes;
}

const admittedIn = (outcomes) => Object.keys(outcomes).filter((name) => typeof outcomes[name] === "object");

function endReads(failure?) {
  while (pendingReads.length > 0) pendingReads.shift()(failure);
}

it.each([
  ["is joining", { isJoining: true }, []],
  ["lags", { isCaughtUp: false }, ["serializableGet", "keepAlive", "watch", "report"]],
  ["seems current", { isCaughtUp: true }, ["put", "get", "serializableGet", "keepAlive", "watch", "report"]],
])("a node that %s decides the other calls only once it has caught up", (_, freshness, atOnce) => {
  state.enableAuth("root");
  const withoutQuorum = begin(guardOf(freshness));
  endReads(noQuorum);
  expect(admittedIn(withoutQuorum)).toEqual(atOnce);

  const revoked = begin(guardOf(freshness));
  state.command(sessionless(deleteOf(tokenKey), undefined, "root"));
  endReads();
  for (const name of Object.keys(calls).filter((each) => !atOnce.includes(each))) {
    expect([name, withoutQuorum[name], revoked[name]]).toEqual([name, "NO_QUORUM", "UNAUTHENTICATED"]);
  }
});

it("while authentication is off, a node without --insecure admits and keeps only callers on its machine", () => {
  const guard = guardOf({ isCaughtUp: true }, { needsAuthentication: true });
  const outcomes = ["127.0.0.1:1", "::1:1", "::ffff:127.0.0.1:1", "10.0.0.9:1", "unknown"].map((address) =>
    begin(guard, address),
  );
  endReads();
  const all = Object.keys(calls).length;
  expect(outcomes.map((each) => admittedIn(each).length)).toEqual([all, all, all, 0, 0]);
  const { watch } = outcomes[0];
  expect(guard.callers.problemOf(watch)).toBeUndefined();
  expect(guard.callers.problemOf({ ...watch, address: "10.0.0.9:1" })?.message).toContain("--insecure");
});
