import { expect, it } from "vitest";
import { del, put, seeded, TestMachine, txn } from "../machine.test-support.ts";

it("the revision index tracks the first change of every readable revision, and the number of retained changes", () => {
  const random = seeded(1);
  const t = new TestMachine();
  for (let step = 0; step < 400; step += 1) {
    const [choice, { revision }] = [random(), t.machine];
    const keys = ["/a", "/b", "/c"].filter(() => random() < 0.5);
    if (choice < 0.02) t.run({ kind: "raise", revision: revision + 1 + (step % 3) });
    else if (choice < 0.1) t.run({ kind: "compact", revision: revision - (step % 5) });
    else
      t.run(
        txn(
          [],
          keys.map((key) => (random() < 0.3 ? del(key) : put(key))),
        ),
      );
    const delta = t.machine.takeDelta();
    t.disk.write(delta);
    expect(delta.inventory.changes).toBe(t.disk.changeCount);
    if (random() < 0.1) t.restart();
    const changes = [...t.disk.image().changes];
    for (let from = t.machine.compactedRevision; from <= t.machine.revision + 1; from += 1) {
      const first = changes.find((change) => change.revision >= from);
      expect(t.machine.firstSeqFrom(from)).toBe(first?.seq ?? t.machine.lastSeq + 1);
    }
  }
});
