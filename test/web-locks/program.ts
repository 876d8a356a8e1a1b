import { setTimeout as sleep } from "node:timers/promises";
import type { LockManager, WebLockInfo, WebLockMode } from "#sdk";
import { Random } from "../simulator/world/random.ts";

/** The standard's part of a lock manager. */
export type Manager = Pick<LockManager, "request" | "query">;

const STEPS = 30;
const names = ["a", "a/write", "", "%2F"];

/** A request that has not settled. */
interface Open {
  readonly name: string;
  readonly mode: WebLockMode;
  readonly abort: AbortController | undefined;
  /** Ends the callback; undefined before the grant. */
  end?: (() => void) | undefined;
}

/**
 * Runs a random program of requests, releases and aborts. After each step it waits until nothing more can
 * happen, and records the grants, the results and the state. All managers must share their locks.
 */
export async function runProgram(managers: readonly [Manager, Manager], seed: number): Promise<unknown[]> {
  const random = new Random(seed);
  const open = new Map<number, Open>();
  const record: unknown[] = [];
  let [grants, results]: [string[], string[]] = [[], []];
  let requests = 0;

  const request = (manager: Manager): void => {
    requests += 1;
    const id = requests;
    const name = `${random.chance(0.03) ? "-" : ""}${random.pick(names)}`;
    const mode = random.pick<WebLockMode>(["shared", "exclusive"]);
    const [ifAvailable, throws] = [random.chance(0.3), random.chance(0.3)];
    const abort = random.chance(ifAvailable ? 0.1 : 0.5) ? new AbortController() : undefined;
    // Node.js checks for an aborted signal before the other arguments, and the standard after them.
    if (!ifAvailable && !name.startsWith("-") && random.chance(0.1)) abort?.abort(new RangeError());
    const own: Open = { name, mode, abort };
    open.set(id, own);
    const options = { mode, ifAvailable, ...(abort && { signal: abort.signal }) };
    void manager
      .request(name, options, async (lock) => {
        if (lock === null) return "unavailable";
        grants.push(`${lock.name}: ${id} ${lock.mode}`);
        await new Promise<void>((resolve) => {
          own.end = resolve;
        });
        if (throws) throw new SyntaxError();
        return "done";
      })
      .catch((error: Error) => error.name)
      .then((result) => {
        results.push(`${id} ${result}`);
        open.delete(id);
      });
  };

  const settle = async (...ending: number[]): Promise<void> => {
    for (; ; await sleep(1)) {
      if (ending.some((id) => open.has(id))) continue;
      const { held, pending } = await managers[0].query();
      const running = [...open.values()].filter(({ end }) => end !== undefined).length;
      if (held.length !== running || pending.length !== open.size - running) continue;
      // The standard orders the grants and the pending requests of each name, and nothing else.
      const byName = (lines: string[]) =>
        names.map((name) => lines.filter((line) => line.startsWith(`${name}:`)));
      const lines = (locks: WebLockInfo[]) => locks.map(({ name, mode }) => `${name}: ${mode}`);
      record.push({
        // Node.js starts the shared requests that it grants together in any order.
        grants: grants.sort(),
        results: results.sort(),
        held: lines(held).sort(),
        pending: byName(lines(pending)),
      });
      [grants, results] = [[], []];
      return;
    }
  };

  for (let step = 0; step < STEPS || open.size > 0; step += 1) {
    const holders = [...open].filter(([, { end }]) => end !== undefined);
    if (step < STEPS && (holders.length === 0 || random.chance(0.4))) {
      const manager = random.pick(managers);
      for (let count = random.integer(1, 4); count > 0; count -= 1) request(manager);
      await settle();
      continue;
    }
    const [id, { end, abort, name }] = random.pick(holders);
    if (random.chance(0.2)) abort?.abort();
    // Node.js leaves an aborted request in its queue until its turn, where it delays others, contrary to the
    // standard. So the program aborts only the first waiter, as the last holder ends.
    const [first, waiter] = [...open].find(([, each]) => each.name === name && each.end === undefined) ?? [];
    const isLast = holders.filter(([, each]) => each.name === name).length === 1;
    if (isLast && first !== undefined && waiter?.abort !== undefined && random.chance(0.6)) {
      waiter.abort.abort(new URIError());
      while (open.has(first)) await sleep(1);
    }
    end?.();
    await settle(id);
  }
  return record;
}
