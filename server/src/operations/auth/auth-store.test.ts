import { expect, it } from "vitest";
import { nextTurn } from "../../node/next-turn.ts";
import { ApplyBarrier } from "../../node/requests/apply-barrier.ts";
import { authKey, authValue, type Command } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { type AuthNode, AuthStore } from "./auth-store.ts";
import { nobody } from "./callers.ts";

/** Creates a store, and a helper that counts the event-loop iterations that an operation takes. */
function storeOf(t: TestMachine) {
  const submit = ({ body }: Command, done: (outcome: unknown) => void) => done(t.run(body));
  const entryApplied = () => Promise.resolve();
  const store = new AuthStore({ machine: t.machine, submit, entryApplied } as unknown as AuthNode);
  const turnsOf = async (work: Promise<unknown>): Promise<number> => {
    let turns = 0;
    let isDone = false;
    void work.finally(() => {
      isDone = true;
    });
    while (!isDone) {
      await new Promise((resolve) => setImmediate(resolve));
      turns += 1;
    }
    return turns;
  };
  return { store, turnsOf };
}

it("reads many auth records over several event-loop iterations, and counts them without reading them", async () => {
  const t = new TestMachine();
  const count = 3 * operationBounds.authSavedMax;
  const record = { id: "1", user: "ann", userId: "2", note: "", createdMs: 1, expiresMs: 0 };
  const names = Array.from({ length: count }, (_, at) => String(at).padStart(8, "0"));
  for (const name of names) t.run(put(authKey("token", name), authValue<"token">(record)));
  t.run(put(authKey("role", "a"), authValue<"role">({ administrator: false, rules: [] })));
  const { store, turnsOf } = storeOf(t);
  const all = store.all("token");
  expect(await turnsOf(all)).toBeGreaterThan(1);
  expect((await all).map(({ name }) => name)).toEqual(names);
  expect([store.count("token"), store.count("role"), store.count("user")]).toEqual([count, 1, 0]);
  expect(store.find("token", "00000007")?.record).toEqual(record);
});

it("revokes a deleted user's leases among many leases of other users", async () => {
  const t = new TestMachine();
  const others = 2 * operationBounds.searchedLeasesMax;
  for (let at = 0; at < others; at += 1) t.lease();
  const grant = { kind: "grant", ttlMs: 1_000, lease: 0, session: false } as const;
  const outside = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined };
  t.machine.apply(t.machine.appliedIndex + 1, 1, [{ ...outside, user: "ann", body: grant }]);
  const { store, turnsOf } = storeOf(t);
  expect(await turnsOf(store.endLeasesOfDeleted("ann", nobody))).toBeGreaterThan(1);
  expect(t.machine.leaseCount).toBe(others);
});

it.each<[string, (store: AuthStore) => Promise<unknown>]>([
  ["a linearizable read", (store) => store.catchUp()],
  ["listing records", (store) => store.all("role")],
  ["a write", (store) => store.write(nobody, [], [])],
  ["revoking a user's leases", (store) => store.endLeasesOfDeleted("ann", nobody)],
])("the auth store defers %s while an entry is partly applied", async (_, ask) => {
  const t = new TestMachine();
  const waits = new ApplyBarrier();
  const store = new AuthStore({
    machine: t.machine,
    read: (fresh: () => void) => fresh(),
    entryApplied: () => new Promise<void>((resolve) => waits.add(() => resolve())),
    submit: ({ body }: Command, done: (outcome: unknown) => void) => done(t.run(body)),
  } as unknown as AuthNode);
  waits.begin();
  const asked = ask(store).then(() => "answered");
  expect(await Promise.race([asked, nextTurn().then(() => "waiting")])).toBe("waiting");
  Array.from(waits.end());
  expect(await asked).toBe("answered");
});
