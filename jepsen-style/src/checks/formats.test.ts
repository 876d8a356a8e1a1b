import { describe, expect, it } from "vitest";
import { NOT_TEXT } from "#common/line-decoder";
import { checkTexts } from "./history-check.ts";
import type { CheckSettings } from "./reading.ts";

const register: CheckSettings = { model: { name: "register" } };
const check = (text: string, settings = register) => checkTexts([{ lines: text.split("\n") }], settings);
const json = (...objects: object[]): string[] => objects.map((object) => JSON.stringify(object));
const call = (f: string, value: unknown, completion: object = {}, process: unknown = 0): object[] => [
  { process, type: "invoke", f, value },
  { process, type: "ok", f, value, ...completion },
];

describe("a Maelstrom history", () => {
  const events = [
    "0\t:invoke\t:write\t[7 1]",
    "0\t:ok\t:write\t[7 1]",
    ":nemesis\t:info\t:start-partition\t[:isolated",
    "1\t:invoke\t:cas\t[7 [1 2]]",
    `1\t:fail\t:cas\t[7 [1 2]]\t[:temporarily-unavailable "${NOT_TEXT}"]`,
    "2\t:invoke\t:read\t[8 nil]",
    "2\t:ok\t:read\t[8 nil]",
  ];
  const log = [`Timed out ${NOT_TEXT}`, ...events].map(
    (text) => `2026-01-01{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${text}`,
  );
  const independent = { ...register, independent: true };

  it("a Maelstrom history's error column is read, and a rejected cas is not a false comparison", () => {
    expect(check(events.join("\r\n"), independent)).toMatchObject({ verdict: "ok", operations: 2 });
  });

  it("a Maelstrom history is read from jepsen.log, with a count of the unchecked input", () => {
    const { verdict, notes } = check(
      [...log, "\tat jepsen.util$timeout.invoke", " :type :ok, :f :read"].join("\n"),
      independent,
    );
    expect(verdict).toBe("ok");
    expect(notes?.map((note) => note.split(": ").at(-1))).toEqual([
      "3, first on line 1",
      "1, first on line 4",
      "1, first on line 6",
    ]);
  });

  it("a Maelstrom history gets a hint if --independent is missing", () => {
    expect(check(events.join("\n")).explanation).toMatch(/^hint: .*--independent$/m);
  });

  it.each(["3\t:okay\t:read\t1", `3\t:invoke\t:write\t"${NOT_TEXT}"`])(
    "a Maelstrom history with a malformed event is rejected: %j",
    (line) => {
      expect(() => check([...events, line].join("\n"))).toThrow("line 8");
    },
  );
});

it.each([0, 2])("reads a JSON array with an indentation of %i", (indentation) => {
  const events = [
    ...call("write", "a};"),
    ...call("read", "a};"),
    ...call("delete", null),
    ...call("read", null),
  ];
  expect(check(JSON.stringify(events, undefined, indentation))).toMatchObject({
    verdict: "ok",
    operations: 4,
  });
});

it("checks EDN events whose process is a name, and notes timestamps that decrease", () => {
  const { verdict, explanation } = check(
    '{:process "a" :type :invoke :f :read :time 5} {:process "a" :type :ok :f :read :value 0 :time 4}',
  );
  expect(verdict).toBe("illegal");
  expect(explanation).toMatch(/--initial\nhint: some times run backwards/);
});

it("treats an acquire with the result false as failed", () => {
  const events = json(...call("acquire", null), ...call("acquire", null, { result: false }, 1));
  expect(check(events.join("\n"), { model: { name: "mutex" } })).toMatchObject({
    verdict: "ok",
    operations: 1,
  });
});

describe("operations with call and return times", () => {
  const write = { f: "write", input: 1, output: "OK", call: 10, return: 20 };
  const merged = (...files: object[]) =>
    checkTexts(
      files.map((record, at) => ({ name: `client-${at}`, lines: json(record) })),
      register,
    );

  it.each([
    [write, 21, "illegal"],
    [write, 20, "ok"],
    [{ ...write, output: undefined, return: undefined }, 21, "ok"],
    [{ ...write, error: "timeout" }, 21, "ok"],
    [{ ...write, type: "fail" }, 21, "ok"],
  ])("after the operation %j, a read of null that starts at time %i is %s", (record, start, verdict) => {
    const earlier = { f: "write", input: null, call: 1, return: 2 };
    expect(merged(earlier, { f: "read", output: null, call: start, return: 30 }, record).verdict).toBe(
      verdict,
    );
  });

  it("finds a stale read within one millisecond of ISO 8601 times", () => {
    const at = (fraction: string) => `2030-01-31T14:00:00.${fraction}Z`;
    const read = { f: "read", output: null, call: at("0013"), return: at("002") };
    expect(merged({ ...write, call: at("001"), return: at("001299") }, read).verdict).toBe("illegal");
    expect(merged({ ...write, call: at("001"), return: at("001300") }, read).verdict).toBe("ok");
  });

  it.each([
    { ...write, return: 9 },
    { ...write, f: "swap" },
    { process: 0, type: "invoke", f: "read" },
  ])("rejects the invalid record %j, and reports its file and line", (record) => {
    expect(() => merged(write, record)).toThrow("client-1: line 1");
  });
});

it("a violation shows the time of day and the further fields of any history that has them", () => {
  const times = { call: "2027-01-09T13:00:00.5+01:00", return: "2027-01-09T12:00:01Z" };
  const checked = (...lines: string[]) => checkTexts([{ lines }], register).explanation;
  expect(checked(JSON.stringify({ f: "read", output: 1, node: "n2", ...times }))).toContain(
    'line 1, 2027-01-09T12:00:00.500Z, node "n2"\n',
  );
  expect(
    checked(
      "{:process 0, :type :invoke, :f :read}",
      '{:process 0, :type :ok, :f :read, :value 1, :node "n2"}',
    ),
  ).toContain('lines 1-2, node "n2"\n');
});
