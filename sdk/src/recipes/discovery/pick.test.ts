import { describe, expect, it } from "vitest";
import type { ServiceInstance } from "./instance.ts";
import { Picker, type PickOptions } from "./pick.ts";

function instance(id: string, fields: Partial<ServiceInstance> = {}): ServiceInstance {
  return { id, address: `${id}:80`, metadata: {}, weight: 1, load: 0, status: "up", ...fields };
}

/** Returns a deterministic generator of evenly distributed numbers in [0, 1). */
function evenly(): () => number {
  let at = 0;
  return () => {
    at = (at + 0.618033988749895) % 1;
    return at;
  };
}

function counts(instances: readonly ServiceInstance[], options: (n: number) => PickOptions, picks = 10_000) {
  const picker = new Picker(evenly());
  const found: Record<string, number> = {};
  for (let n = 0; n < picks; n += 1) {
    const id = picker.pick(instances, options(n))?.id ?? "none";
    found[id] = (found[id] ?? 0) + 1;
  }
  return found;
}

const three = [instance("a"), instance("b"), instance("c", { weight: 2 })];

describe("instance selection", () => {
  it("picks nothing from an empty list, and the only instance from a list of one", () => {
    for (const options of [
      { strategy: "round-robin" },
      { strategy: "random" },
      { strategy: "least-loaded" },
      { strategy: "rendezvous", key: "k" },
    ] as const) {
      const picker = new Picker(evenly());
      expect(picker.pick([], options)).toBeUndefined();
      expect(picker.pick([instance("a", { weight: 0 })], options)?.id).toBe("a");
    }
  });

  it("round-robin picks each instance in turn", () => {
    const picker = new Picker(evenly());
    const picks = Array.from({ length: 6 }, () => picker.pick(three, { strategy: "round-robin" })?.id);
    expect(new Set(picks.slice(0, 3)).size).toBe(3);
    expect(picks.slice(3)).toEqual(picks.slice(0, 3));
  });

  it("random picks instances in proportion to their weights", () => {
    const found = counts(three, () => ({ strategy: "random" }));
    expect(found.a).toBeGreaterThan(2_300);
    expect(found.b).toBeGreaterThan(2_300);
    expect(found.c).toBeGreaterThan(4_800);
  });

  it("least-loaded avoids the instance with the highest load per weight", () => {
    const loaded = [
      instance("idle", { load: 1 }),
      instance("busy", { load: 10 }),
      instance("strong", { load: 10, weight: 10 }),
    ];
    const found = counts(loaded, () => ({ strategy: "least-loaded" }));
    expect(found.busy).toBeUndefined();
    expect(found.strong).toBeGreaterThan(found.idle ?? 0);
  });

  it("rendezvous maps keys consistently by weight, and moves only the keys of added or removed instances", () => {
    const keyed = (n: number): PickOptions => ({ strategy: "rendezvous", key: `user-${n}` });
    const found = counts(three, keyed);
    for (const id of ["a", "b"]) expect(Math.abs((found[id] ?? 0) - 2_500)).toBeLessThan(250);
    const picker = new Picker(evenly());
    const [, ...others] = three;
    for (let n = 0; n < 1_000; n += 1) {
      const before = picker.pick(three, keyed(n))?.id;
      const after = picker.pick([...others].reverse(), keyed(n))?.id;
      if (before !== "a") expect(after).toBe(before);
    }
  });
});
