import { describe, expect, test } from "vitest";
import { type FaultTarget, ownClusterOf, parseNemeses, parseWorkloads } from "./run-arguments.ts";

const own = { startsServers: true, secure: false };

describe("workload and nemesis lists", () => {
  test("parses workload and nemesis names, and removes duplicates", () => {
    expect(parseWorkloads("bank, set,bank", false).map(({ name }) => name)).toEqual(["bank", "set"]);
    expect(parseNemeses("kill,partition-ring", own).map(({ name }) => name)).toEqual([
      "kill",
      "partition-ring",
    ]);
    expect(parseNemeses("none", own)).toEqual([]);
  });

  test("`all` selects every workload and nemesis", () => {
    expect(parseWorkloads("all", false).map(({ name }) => name)).toEqual(
      expect.arrayContaining(["register", "list-append", "set", "counter", "lock", "bank"]),
    );
    expect(parseNemeses("all", own).map(({ name }) => name)).toEqual(
      expect.arrayContaining(["kill", "pause", "partition", "connection", "drop", "transfer"]),
    );
  });

  test("selects only workloads that the cluster supports, and explains the others", () => {
    const namesFor = (secure: boolean) => parseWorkloads("all", secure).map(({ name }) => name);
    expect(namesFor(false)).not.toContain("rights");
    expect(namesFor(true)).toContain("rights");
    expect(() => parseWorkloads("bank,rights", false)).toThrow("cannot use rights: it needs --secure");
    expect(
      parseWorkloads("all", false, "etcd")
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["election", "lease", "list-append", "lock", "register", "subtree", "watch"]);
    expect(() => parseWorkloads("lock,bank", false, "mixed")).toThrow(
      "cannot use bank: it needs --api native",
    );
  });

  test("selects only nemeses that apply to the cluster, and explains the others", () => {
    const namesFor = (hurt: FaultTarget) => parseNemeses("all", hurt).map(({ name }) => name);
    expect(namesFor(own)).not.toContain("corruption");
    expect(namesFor({ startsServers: true, secure: true })).toContain("corruption");
    expect(namesFor({ startsServers: false, secure: true })).toEqual(["client-kill", "client-pause"]);
    expect(() => parseNemeses("corruption", own)).toThrow("cannot use corruption: it needs --secure");
    expect(() => parseNemeses("kill", { startsServers: false, secure: false })).toThrow(
      "cannot use kill: faults can be injected only into servers that the run starts",
    );
  });

  test("selects only nemeses that apply to containers, and lists them in errors", () => {
    const inContainers = { ...own, inContainers: true };
    expect(parseNemeses("all", inContainers).map(({ name }) => name)).toEqual(
      expect.arrayContaining(["kill", "pause", "partition", "membership", "client-kill"]),
    );
    expect(() => parseNemeses("kill,drop", inContainers)).toThrow(
      /^--nemesis: cannot use drop: containers support only kill, pause, partition, .*, client-pause$/,
    );
  });

  test("rejects an unknown name or an empty list, and lists the valid names", () => {
    expect(() => parseWorkloads("banks", false)).toThrow(
      /^--workload: expected one or more of register, .* or all; found banks$/,
    );
    expect(() => parseWorkloads(" ,", false)).toThrow(/^--workload: expected one or more of register/);
    expect(() => parseNemeses("kill,fire", own)).toThrow(
      /^--nemesis: expected one or more of kill, .*; found fire$/,
    );
  });
});

test("reports why no container engine can run the image", () => {
  const load = {
    nodes: 3,
    "zone-round-trip": 0,
    "time-limit": 5,
    rate: 1,
    concurrency: 1,
    keys: 1,
    seed: 1,
    out: undefined,
    secure: false,
  };
  const containers = { ...load, with: "containers", image: "quorate", "create-options": undefined } as const;
  expect(() => ownClusterOf({ ...containers, engine: "no-such-engine --remote" })).toThrow(
    /^--with containers: no container engine can run the image quorate:\n {2}no-such-engine --remote: not installed\n/,
  );
  expect(() => ownClusterOf({ ...containers, engine: undefined, "zone-round-trip": 100 })).toThrow(
    "--zone-round-trip: only for --with processes",
  );
  expect(() => ownClusterOf({ ...containers, engine: "ls" })).toThrow(/\n {2}ls: .*quorate/);
  expect(() => ownClusterOf({ ...containers, with: "processes", engine: undefined })).toThrow(
    "--image: only for --with containers",
  );
});
