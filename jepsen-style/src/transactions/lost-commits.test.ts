import { expect, it } from "vitest";
import { check, Recorder } from "../index.ts";

/** A store of lists that a test can damage. */
function store() {
  const recorder = new Recorder();
  const lists = { x: [], y: [] };
  return {
    lists,
    async append(key, ...elements) {
      for (const element of elements) {
        const input = [["append", key, element]];
        await recorder.record({ f: "txn", input }, () => lists[key].push(element) && input);
      }
    },
    read: (key) => recorder.record({ f: "txn", input: [["r", key, null]] }, () => [["r", key, lists[key]]]),
    check: (isolation) => check(recorder, { name: "list-append", isolation }),
  };
}

const reasonsOf = ({ transactions }) => transactions.map(({ invokeLine, why }) => `${invokeLine}: ${why}`);

it.each(["read-committed", "strict-serializable"])(
  "reports lost commits first, with their number and the place where the lists part: %s",
  async (isolation) => {
    const { lists, append, read, check } = store();
    await append("x", 1, 2, 3, 4, 5);
    await read("x");
    await append("y", 1);
    [lists.x.length, lists.y.length] = [3, 0];
    await append("x", 6, 7, 8, 9);
    await read("x");
    await read("y");
    const { explanation, anomalies } = check(isolation);
    expect(explanation).toMatch(
      /^illegal: lost-commits, the last reads of 2 keys lack 3 acknowledged appends\n/,
    );
    expect(anomalies.slice(0, 2).map(reasonsOf)).toEqual([
      [
        "7: its append of 4 to x was acknowledged before T2 began",
        "23: 4 is missing from its list, which continues with 6 as element 4: [... 2 3 6 7 8 ...]",
      ],
      [
        "11: it read 4 as element 4 of x: [... 2 3 4 5]",
        "23: it read 6 as element 4 of x: [... 2 3 6 7 8 ...]",
      ],
    ]);
  },
);

it.each([
  [[3], "which continues with 3 as element 2: [1 3]"],
  [[], "which ends before element 2: [1]"],
])("reports a lost commit that nobody read, followed by the appends %j", async (later, place) => {
  const { lists, append, read, check } = store();
  await append("x", 1, 2);
  lists.x.pop();
  await append("x", ...later);
  await read("x");
  const [first] = check("strict-serializable").anomalies;
  expect([first.name, reasonsOf(first)[1]]).toEqual(["lost-commits", expect.stringContaining(place)]);
});

it("does not call a stale read a loss at a level that allows it", async () => {
  const { lists, append, read, check } = store();
  await append("x", 1, 2);
  lists.x.pop();
  lists.y.push(7);
  await read("x");
  await read("y");
  expect(check("snapshot").anomalies.map(({ name }) => name)).toEqual(["phantom"]);
});
