import { expect, it } from "vitest";
import { put, TestMachine, txn } from "../state-machine/machine.test-support.js";
import { checkQueuesLocally } from "./queue-checks.js";

it("the node rejects writes that would overtake an etcd lock contender while the feature level is too low for the replicated check", () => {
  const t = new TestMachine();
  t.run(put("/l/a", "", { lease: t.lease({ lease: 0xa }) }));
  const entry = { sequential: true, lease: t.session() };
  t.run(put("/l", "", entry));
  const fence = { key: "/l", token: t.machine.revision, owner: "firstContender" } as const;
  const codesAt = (level: number) => {
    const node = {
      machine: t.machine,
      memberList: { understands: (format: number) => format <= level } as never,
    };
    const writeLock = txn([], [put("/l/write", "", { ...entry, unlessEtcdQueued: true })]);
    return [
      checkQueuesLocally(node, writeLock, undefined)?.code,
      checkQueuesLocally(node, put("/x"), fence)?.code,
    ];
  };
  expect(codesAt(12)).toEqual(["INVALID_ARGUMENT", "FENCED"]);
  expect(codesAt(13)).toEqual([undefined, undefined]);
  t.run({ kind: "revoke", lease: 0xa });
  expect(codesAt(12)).toEqual([undefined, undefined]);
});
