import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { orderOf, type Parts } from "./event-order.ts";
import type { AppliedEntry, PartEvents } from "./part.ts";

const names = Object.keys({
  administration: 0,
  agreement: 0,
  autopilot: 0,
  leaderlessWatches: 0,
  decommission: 0,
  disk: 0,
  diskStall: 0,
  files: 0,
  leadership: 0,
  leases: 0,
  maintenance: 0,
  membership: 0,
  memory: 0,
  preference: 0,
  proposals: 0,
  publisher: 0,
  readiness: 0,
  reads: 0,
  repairs: 0,
  revisionWaits: 0,
  lowSpace: 0,
  lowSpaceHandOver: 0,
  survey: 0,
  badLinkWarning: 0,
  watches: 0,
  applyBarrier: 0,
} satisfies Record<keyof Parts, 0>);

/** Returns the components that are notified of an event, in order. */
function told(event: keyof PartEvents): string[] {
  const calls: string[] = [];
  const call = (name: string) => () => calls.push(name);
  const parts = names.map((name) => [name, { [event]: call(name) }] as const);
  const order = orderOf(Object.fromEntries(parts) as unknown as Parts);
  switch (event) {
    case "applied":
      order.applied({} as AppliedEntry);
      break;
    case "installed":
      order.installed({ index: 1, revision: 1, hash: "" });
      break;
    case "tick":
      order.tick(0);
      break;
    default:
      order[event]();
  }
  return calls;
}

/** Returns the source code of the node's event listener classes. */
function listenerClasses(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((item) => {
    const path = join(folder, item.name);
    if (item.isDirectory()) return listenerClasses(path);
    return [...readFileSync(path, "utf8").matchAll(/^export class (\w+) implements Part\b/gm)].map(
      ([, name = ""]) => name,
    );
  });
}

it("the event order lists every part of the node that handles an event", () => {
  const node = fileURLToPath(new URL(".", import.meta.url));
  const order = readFileSync(join(node, "event-order.ts"), "utf8");
  const listed = [...order.matchAll(/^ {2}readonly \w+: (\w+);$/gm)].map(([, name = ""]) => name);
  expect(listed.toSorted()).toEqual(listenerClasses(node).toSorted());
  expect(listed).toHaveLength(names.length);
});

it("notifies the lessor of an applied entry before its proposers", () => {
  const applied = told("applied");
  const before = applied.slice(0, applied.indexOf("proposals"));
  expect(before).toContain("leases");
});

it("records this node's removal before reporting it to callers", () => {
  for (const event of ["applied", "installed"] as const) {
    const calls = told(event);
    expect(calls.indexOf("membership")).toBeGreaterThanOrEqual(0);
    expect(calls.indexOf("membership")).toBeLessThan(calls.indexOf("administration"));
  }
});

it("sends a read to a new leader only after failing the reads sent to the previous leader", () => {
  for (const event of ["leaderChanged", "leaderUnreachable"] as const) {
    const calls = told(event);
    expect(calls.indexOf("reads")).toBeGreaterThanOrEqual(0);
    expect(calls.at(-1)).toBe("readiness");
  }
});

it("fails timed-out requests before writing the state to disk", () => {
  const tick = told("tick");
  const after = tick.slice(tick.indexOf("maintenance") + 1);
  expect(after).toEqual(["publisher"]);
});
