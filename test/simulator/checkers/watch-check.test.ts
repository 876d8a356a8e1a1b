import { describe, expect, it } from "vitest";
import { command, violationOf } from "../invariants/hand-made-run.test-support.ts";
import type { WatchEventSeen } from "../observation.ts";
import { WatchRun } from "./watch-run.test-support.ts";

describe("a legal watch", () => {
  it("accepts a watch that delivers every change once, from the requested revision", () => {
    const run = new WatchRun();
    run.open();
    run.deliver(...run.all());
    run.open({ watch: 2, path: "/w/a", recursive: false, fromRevision: 2, previous: true });
    const events = [run.change("/w/a", 3, run.see("/w/a", 1)), run.change("/w/a", 5, run.see("/w/a", 3))];
    run.client({ kind: "watchDelivered", watch: 2, events });
    expect(run.finish()).toBeUndefined();
    expect(run.observer.summary).toMatchObject({ watches: 2, watchEvents: 7 });
  });

  it("accepts a watch that starts at any revision after it was opened, or with a snapshot", () => {
    const run = new WatchRun();
    run.open({ fromRevision: undefined });
    run.put("/w/x", "6");
    run.put("/w/y", "7");
    run.deliver(run.change("/w/y", 7));
    expect(run.finish()).toBeUndefined();
    const other = new WatchRun();
    other.open({ fromRevision: undefined, initial: true });
    other.put("/w/x", "6");
    other.deliver(other.initial("/w/b", 5), other.initial("/w/c", 5), other.change("/w/x", 6));
    expect(other.finish()).toBeUndefined();
  });

  it("accepts a watch that starts at a future revision, or with an empty snapshot", () => {
    const run = new WatchRun();
    run.open({ fromRevision: 7 });
    run.put("/w/x", "6");
    run.put("/w/y", "7");
    run.deliver(run.change("/w/y", 7));
    expect(run.finish()).toBeUndefined();
    const other = new WatchRun();
    other.open({ path: "/empty", fromRevision: undefined, initial: true });
    other.put("/empty/x", "6");
    other.deliver(other.change("/empty/x", 6));
    expect(other.finish()).toBeUndefined();
  });
});

describe("WATCH", () => {
  const wrong: readonly [string, (run: WatchRun, all: WatchEventSeen[]) => WatchEventSeen[]][] = [
    ["a gap", (_, all) => all.filter(({ revision }) => revision !== 3)],
    ["half a revision", (_, all) => all.filter(({ path }) => path !== "/w/c")],
    ["a repetition", (_, all) => [...all.slice(0, 3), ...all.slice(1)]],
    ["another order", (_, all) => all.toReversed()],
    [
      "a key that is not watched",
      (run, all) => [...all.slice(0, 4), run.change("/other", 4), ...all.slice(4)],
    ],
    [
      "another value",
      (run, all) =>
        all.map((event) => (event.revision === 3 ? { ...event, entry: run.see("/w/a", 1) } : event)),
    ],
    ["a missing end", (_, all) => all.slice(0, 4)],
    [
      "an entry before, unasked",
      (run, all) => all.map((event) => ({ ...event, previous: run.see("/w/a", 1) })),
    ],
    ["an initial entry, unasked", (run, all) => [run.initial("/w/a", 1), ...all]],
  ];
  it.each(wrong)("reports a watch violation for %s", (_, events) => {
    const run = new WatchRun();
    run.open();
    expect(
      violationOf(() => {
        run.deliver(...events(run, run.all()));
        return run.finish();
      }),
    ).toBe("WATCH");
  });

  it("reports events from before the watch's start revision", () => {
    const run = new WatchRun();
    run.open({ fromRevision: 3 });
    expect(violationOf(() => run.deliver(run.change("/w/a", 1)))).toBe("WATCH");
    const other = new WatchRun();
    other.open({ fromRevision: undefined });
    expect(violationOf(() => other.deliver(other.change("/w/a", 5)))).toBe("WATCH");
    const future = new WatchRun();
    future.open({ fromRevision: 7 });
    future.put("/w/x", "6");
    expect(violationOf(() => future.deliver(future.change("/w/x", 6)))).toBe("WATCH");
  });

  it("reports a watch without a start revision that omits changes made after it should have started", () => {
    const end = (run: WatchRun, settledMs: number) => () =>
      run.observer.finish({ healed: run.nodes, healedMs: 0, settledMs, trueMs: run.trueMs });
    for (const delivers of [false, true]) {
      const run = new WatchRun();
      run.open({ fromRevision: undefined });
      const settledMs = run.trueMs;
      run.trueMs += 900;
      run.put("/w/x", "6");
      if (!delivers) expect(violationOf(end(run, settledMs))).toBeUndefined();
      run.trueMs += 200;
      run.put("/w/x", "7");
      run.put("/w/x", "8");
      if (delivers) run.deliver(run.change("/w/x", 8));
      // If the cluster had settled later, the watch could legally have started later.
      expect(violationOf(end(run, settledMs + 500))).toBeUndefined();
      expect(violationOf(end(run, settledMs))).toBe("WATCH");
    }
  });

  it("requires a watch to be complete only up to when its client became unreachable", () => {
    for (const kind of ["killed", "stranded"] as const) {
      const run = new WatchRun();
      run.open();
      run.deliver(...run.all().slice(0, 4));
      run.client({ kind });
      expect(run.finish(), kind).toBeUndefined();
      const other = new WatchRun();
      other.open();
      expect(violationOf(() => other.deliver(...other.all().slice(1)))).toBe("WATCH");
    }
  });

  it("reports a revision delivered in parts, unless the client is a slow reader", () => {
    for (const eager of [true, false]) {
      const run = new WatchRun();
      run.open({ eager });
      const all = run.all();
      run.deliver(...all.slice(0, 2));
      run.trueMs += 1;
      expect(violationOf(() => run.deliver(...all.slice(2)))).toBe(eager ? "WATCH" : undefined);
    }
  });

  it("reports an event whose previous entry is wrong or missing", () => {
    for (const revision of [undefined, 2]) {
      const run = new WatchRun();
      run.open({ path: "/w/a", recursive: false, fromRevision: 3, previous: true });
      const previous = revision === undefined ? undefined : run.see("/w/b", revision);
      expect(violationOf(() => run.deliver(run.change("/w/a", 3, previous)))).toBe("WATCH");
    }
  });

  it("reports an initial snapshot that is incomplete, stale, or followed by a gap", () => {
    const initial = { fromRevision: undefined, initial: true };
    const incomplete = new WatchRun();
    incomplete.open(initial);
    incomplete.deliver(incomplete.initial("/w/b", 5));
    expect(violationOf(() => incomplete.finish())).toBe("WATCH");
    const old = new WatchRun();
    old.open(initial);
    expect(violationOf(() => old.deliver(old.initial("/w/b", 4)))).toBe("WATCH");
    const gap = new WatchRun();
    gap.open(initial);
    gap.put("/w/x", "6");
    gap.put("/w/y", "7");
    gap.deliver(gap.initial("/w/b", 5), gap.initial("/w/c", 5));
    expect(violationOf(() => gap.deliver(gap.change("/w/y", 7)))).toBe("WATCH");
  });

  it("accepts a COMPACTED error only if the watch's next revision was compacted", () => {
    const run = new WatchRun();
    run.open();
    run.run(command({ kind: "compact", revision: 4 }));
    expect(
      violationOf(() => run.client({ kind: "watchEnded", watch: 1, code: "COMPACTED" })),
    ).toBeUndefined();
    const other = new WatchRun();
    other.open({ fromRevision: 5 });
    other.run(command({ kind: "compact", revision: 4 }));
    expect(violationOf(() => other.client({ kind: "watchEnded", watch: 1, code: "COMPACTED" }))).toBe(
      "WATCH",
    );
  });
});

describe("WATCH with a filter", () => {
  it("requires a filtered watch to deliver exactly the requested event kinds", () => {
    for (const [kind, missing] of [
      ["put", 3],
      ["delete", 5],
    ] as const) {
      const wanted = (run: WatchRun) => run.all().filter((event) => event.kind === kind);
      const run = new WatchRun();
      run.open({ events: [kind] });
      run.deliver(...wanted(run));
      expect(run.finish(), kind).toBeUndefined();
      const all = new WatchRun();
      all.open({ events: [kind] });
      expect(
        violationOf(() => all.deliver(...all.all())),
        kind,
      ).toBe("WATCH");
      const less = new WatchRun();
      less.open({ events: [kind] });
      const delivered = wanted(less).filter(({ revision }) => revision !== missing);
      expect(
        violationOf(() => {
          less.deliver(...delivered);
          return less.finish();
        }),
        kind,
      ).toBe("WATCH");
    }
  });

  it("requires initial entries only if the filter includes puts", () => {
    const initial = { fromRevision: undefined, initial: true };
    for (const [kind, expected] of [
      ["put", undefined],
      ["delete", "WATCH"],
    ] as const) {
      const run = new WatchRun();
      run.open({ ...initial, events: [kind] });
      expect(
        violationOf(() => run.deliver(run.initial("/w/b", 5), run.initial("/w/c", 5))),
        kind,
      ).toBe(expected);
    }
    const run = new WatchRun();
    run.open({ ...initial, events: ["delete"] });
    run.put("/w/x", "6");
    run.delete("/w/x");
    run.deliver(run.change("/w/x", 7));
    expect(run.finish()).toBeUndefined();
  });
});

describe("WATCH for progress marks and bookmarks", () => {
  const told = (kind: "watchProgress" | "watchBookmark", revision: number) =>
    ({ kind, watch: 1, revision }) as const;

  it.each(["watchProgress", "watchBookmark"] as const)(
    "%s: the revision must match the delivered events",
    (kind) => {
      const run = new WatchRun();
      run.open();
      const all = run.all();
      run.deliver(...all.slice(0, 4));
      run.client(told(kind, 3));
      run.client(told(kind, 4));
      run.deliver(...all.slice(4));
      run.client(told(kind, 5));
      expect(run.finish()).toBeUndefined();
      const cases: readonly [string, number, number][] = [
        ["is ahead", 4, 5],
        ["is of a revision in parts", 2, 2],
        ["falls back", 4, 2],
        ["has not happened", 5, 6],
      ];
      for (const [what, delivered, revision] of cases) {
        const wrong = new WatchRun();
        wrong.open();
        wrong.deliver(...wrong.all().slice(0, delivered));
        expect(
          violationOf(() => wrong.client(told(kind, revision))),
          what,
        ).toBe("WATCH");
      }
    },
  );

  it("a watch's resume revision may lag behind a partly consumed revision, but a progress notification may not", () => {
    for (const [kind, expected] of [
      ["watchBookmark", undefined],
      ["watchProgress", "WATCH"],
    ] as const) {
      const run = new WatchRun();
      run.open();
      run.deliver(...run.all().slice(0, 2));
      expect(violationOf(() => run.client(told(kind, 1)))).toBe(expected);
    }
    const run = new WatchRun();
    run.open();
    run.deliver(...run.all().slice(0, 1));
    expect(violationOf(() => run.client({ kind: "watchBookmark", watch: 1, revision: undefined }))).toBe(
      "WATCH",
    );
  });

  it("a watch's progress revision never decreases, and determines the start of a watch without a start revision", () => {
    const run = new WatchRun();
    run.open({ fromRevision: undefined });
    run.put("/other", "6");
    run.client(told("watchProgress", 6));
    expect(violationOf(() => run.client(told("watchProgress", 5)))).toBe("WATCH");
    const other = new WatchRun();
    other.open({ fromRevision: undefined });
    other.client(told("watchProgress", 5));
    other.put("/w/x", "6");
    other.put("/w/y", "7");
    expect(violationOf(() => other.deliver(other.change("/w/y", 7)))).toBe("WATCH");
    const before = new WatchRun();
    before.open({ fromRevision: undefined });
    expect(violationOf(() => before.client(told("watchProgress", 4)))).toBe("WATCH");
  });
});
