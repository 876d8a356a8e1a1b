import { expect, it } from "vitest";
import type { CommandBody } from "../command.ts";
import { compareValue, del, put, range, seeded, TestMachine, txn } from "../machine.test-support.ts";
import type { Result } from "../results/result.ts";
import { resultBytes } from "../results/result-bytes.ts";
import { omitsValues } from "../results/result-loading.ts";

const coldMachine = (): TestMachine => new TestMachine({}, { inlineValueBytesMax: 0, changeLogBytesMax: 0 });

function randomBody(below: (count: number) => number, revision: number): CommandBody {
  const key = `/d/${below(6)}`;
  const value = "v".repeat(10 * below(4));
  const bodies: CommandBody[] = [
    put(key, value, { returnPrevious: true }),
    put(key, "", { ignoreValue: true }),
    del(below(9) === 0 ? "/d" : key, { subtree: true, returnPrevious: true }),
    txn([compareValue(key, "equal", value)], [range(key), del(key)], [put(key, value), range(key)]),
    txn([], [range("/", { end: "", revision: revision - below(3) }), put(key, value)]),
    txn([], [range("/d/", { end: "/d0", childrenOf: "/d/" })]),
    { kind: "compact", revision: revision - below(3) },
    { kind: "quota", key: "/d", keysMax: 0, bytesMax: 60 * below(3) },
  ];
  return bodies[below(bodies.length)] ?? put(key);
}

it.each([1, 2, 3])("results and the hash do not depend on which values are in memory (seed %d)", (seed) => {
  const random = seeded(seed);
  const below = (count: number): number => Math.floor(random() * count);
  const [warm, cold] = [new TestMachine(), coldMachine()];
  const [session] = [warm.session(), cold.session()];
  const results: [Result, Result][] = [];
  for (let sequence = 1; sequence <= 400; sequence += 1) {
    const body = randomBody(below, warm.machine.revision);
    const run = (t: TestMachine): Result =>
      sequence % 2 === 0 ? t.run(body) : t.on(session, sequence, body, Math.max(1, sequence - 9));
    results.push([run(cold), run(warm)], [cold.range("/", { end: "" }), warm.range("/", { end: "" })]);
    if (below(2) === 0) {
      cold.flush();
      if (below(9) === 0) cold.restart();
    }
    const { hash, spaceBytes } = warm.machine;
    expect(cold.machine).toMatchObject({ hash, spaceBytes });
    expect(cold.machine.quotas()).toEqual(warm.machine.quotas());
  }
  // By now, most of these versions are compacted and gone from the disk.
  for (const [ofCold, ofWarm] of results) expect(ofCold).toStrictEqual(ofWarm);
});

it("a session's result is truncated identically whether values are in memory or on disk", () => {
  const [warm, cold] = [new TestMachine(), coldMachine()].map((t) => {
    for (let at = 0; at < 6; at += 1) t.run(put(`/d/${at}`, new Uint8Array(1_000_000)));
    t.flush();
    const result = t.on(
      t.session(),
      1,
      txn([], [range("/", { end: "" }), del("/d/5", { returnPrevious: true })]),
    );
    expect(omitsValues(result)).toBe(true);
    return [t.machine.hash, resultBytes(result)];
  });
  expect(cold).toEqual(warm);
});
