import { describe, expect, it, vi } from "vitest";
import type { Node } from "../node/node.js";
import { operationBounds } from "./bounds.js";
import { requireClusterVersion } from "./cluster-version.js";

const FORMAT = 5;

/** A cluster whose voters announced these formats; 0 means not announced yet. */
function clusterOf(formats: Record<string, number>): Pick<Node, "memberList"> {
  const names = Object.keys(formats);
  const memberList = {
    members: () => names.map((name, id) => ({ id, name, role: "voter" })),
    formatOf: (id: number) => formats[names[id] ?? ""] ?? 0,
    understands: (format: number) => Object.values(formats).every((told) => told >= format),
  };
  return { memberList } as unknown as Pick<Node, "memberList">;
}

describe("a change that older versions do not support", () => {
  it("a version check waits for a new cluster's member to announce its version", async () => {
    const formats = { n1: FORMAT, n2: 0 };
    const asked = requireClusterVersion(clusterOf(formats), FORMAT, "users");
    setTimeout(() => {
      formats.n2 = FORMAT;
    }, operationBounds.formatsPollMs);
    await expect(asked).resolves.toBeUndefined();
  });

  it("a version check fails immediately, naming the member that is too old", async () => {
    const asked = requireClusterVersion(clusterOf({ n1: FORMAT, n2: 0, n3: 4 }), FORMAT, "users");
    await expect(asked).rejects.toThrow("n3 runs a version that does not support users: upgrade it");
  });

  it("a version check times out if a member never announces its version", async () => {
    vi.useFakeTimers();
    try {
      const asked = expect(
        requireClusterVersion(clusterOf({ n1: FORMAT, n2: 0 }), FORMAT, "quotas"),
      ).rejects.toThrow("n2 has not joined yet, and may not support quotas: start it, or remove it");
      await vi.advanceTimersByTimeAsync(operationBounds.formatsWaitMs + operationBounds.formatsPollMs);
      await asked;
    } finally {
      vi.useRealTimers();
    }
  });
});
