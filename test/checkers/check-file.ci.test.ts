import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type CheckRequest, checkFile, type FileCheckOptions, InputError } from "#checker";
import { TestProcess } from "../test-process.ts";

const JEPSEN = fileURLToPath(new URL("../../dist/checker/main.js", import.meta.url));

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-check-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

function file(text: string): string {
  const path = join(directory, "history");
  writeFileSync(path, text);
  return path;
}
const lines = (...events: object[]): string => events.map((event) => `${JSON.stringify(event)}\n`).join("");

function operation(f: string, key: string, value: unknown): object[] {
  const process = `${f} ${key}`;
  return [
    { process, type: "invoke", f, key, value: f === "read" ? null : value },
    { process, type: "ok", f, key, value },
  ];
}
const register = (text: string, more: Partial<CheckRequest> = {}, options: FileCheckOptions = {}) =>
  checkFile({ file: file(text), model: { name: "register" }, ...more }, options);

/** A history too hard to search: many concurrent swaps on few values, followed by an impossible read. */
function hardHistory(): string {
  const swaps = Array.from({ length: 60 }, (_, process) => [
    { process, type: "invoke", f: "cas", key: "hard", value: [process % 7, (process * 5) % 11] },
    { process: `w${process}`, type: "invoke", f: "write", key: "hard", value: process % 7 },
  ]);
  const completions = Array.from({ length: 60 }, (_, process) => ({
    process: `w${process}`,
    type: "ok",
    f: "write",
  }));
  return lines(
    ...swaps.flat(),
    ...completions,
    ...operation("read", "hard", 99),
    ...operation("write", "hard", 99),
  );
}

describe("a file", () => {
  test("a history is ok if all keys are, and each key is counted once", async () => {
    const keys = Array.from({ length: 9 }, (_, key) => `k${key}`);
    const events = keys.flatMap((key) => [...operation("write", key, 1), ...operation("read", key, 1)]);
    expect(await register(lines(...events))).toMatchObject({
      verdict: "ok",
      operations: 18,
      indeterminate: 0,
      partitions: 9,
      explanation:
        "ok: linearizable (18 operations, 9 partitions)\n  operations: 18 succeeded, 0 failed, 0 unknown",
    });
  });

  test("a history is illegal when one key is, and the result locates the violation", async () => {
    const events = [..."abcdef"].flatMap((key) => [
      ...operation("write", key, 1),
      ...operation("read", key, key === "d" ? 2 : 1),
    ]);
    expect(await register(lines(...events))).toMatchObject({
      verdict: "illegal",
      illegal: {
        partition: 'key "d"',
        counterexample: {
          operations: [{ call: "read -> 2", process: "read d", invokeLine: 15, completionLine: 16 }],
        },
      },
    });
  });

  test("the verdict is unknown when no operation completed", async () => {
    const invoked = { process: 0, type: "invoke", f: "write", value: 1 };
    for (const text of [lines(invoked), lines(invoked, { ...invoked, type: "fail" })]) {
      expect(await register(text)).toMatchObject({
        verdict: "unknown",
        explanation: expect.stringContaining("proves nothing"),
      });
    }
  });

  test("a read of one key is evidence for the whole history", async () => {
    const writes = [..."ab"].flatMap((key) => operation("write", key, 1));
    expect((await register(lines(...writes))).verdict).toBe("unknown");
    for (const key of "ab")
      expect((await register(lines(...writes, ...operation("read", key, 1)))).verdict).toBe("ok");
  });

  test.each([
    ["time", { timeLimitMs: 300 }],
    ["memory", { memoryMib: 64 }],
  ])(
    "the verdict is unknown, and reports the progress made, when %s runs out",
    async (what, options) => {
      expect(await register(hardHistory(), {}, options)).toMatchObject({
        verdict: "unknown",
        explanation: expect.stringMatching(
          new RegExp(`^unknown: the ${what} limit was reached.*\nhint: `, "s"),
        ),
      });
    },
    60_000,
  );

  test.each([
    ["an empty file", "", /expected a history, found no operation/],
    ["blank lines", "\n \n", /expected a history, found no operation/],
    ["something else", "hello\n", /^line 1: expected an event in JSON/],
    ["half an event", '{"process":0,"type":"invoke"', /^line 1: expected one JSON object/],
    ["half an EDN event", "{:process 0, :type :invoke", /^line 1: expected the end of the map/],
    ["a history of another model", lines(...operation("enqueue", "a", 1)), /^line 1: expected "f" as read/],
    ["a log without operations", "INFO  jepsen.core - Ran\n", /found no operation/],
  ])("rejects a history file that is %s", async (_, text, message) => {
    const refused = await register(text).catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(InputError);
    expect(refused).toMatchObject({ message: expect.stringMatching(message) });
  });
});

test("a few operations with millions of possible states do not crash the checker", async () => {
  const adds = Array.from({ length: 24 }, (_, process) => ({
    process,
    type: "invoke",
    f: "add",
    value: 2 ** process,
  }));
  const read = [
    { process: "r", type: "invoke", f: "read" },
    { process: "r", type: "ok", f: "read", value: -1 },
  ];
  const request = { file: file(lines(...adds, ...read)), model: { name: "counter" } } as const;
  expect(await checkFile(request, { memoryMib: 256 })).toMatchObject({
    verdict: "unknown",
    explanation: expect.stringContaining("the memory limit was reached"),
  });
});

test("a violation report shows the operations involved, and the point at which no valid order exists", async () => {
  const busy = Array.from({ length: 50 }, (_, value) => [
    ...operation("write", "a", value),
    ...operation("read", "a", value),
  ]);
  const stale = [
    ...operation("write", "a", "x"),
    ...operation("write", "a", "y"),
    ...operation("read", "a", "x"),
  ];
  const { explanation } = await register(lines(...busy.flat(), ...stale));
  expect(explanation.split("\n")).toEqual([
    'illegal: key "a" is not linearizable',
    "  3 of 103 operations show the violation; time runs to the right:",
    '    1. write "x"    |-|               process write a, lines 201-202',
    '    2. write "y"        |-|           process write a, lines 203-204',
    '    3. read -> "x"          |-|       process read a, lines 205-206',
    "  no order of these operations is valid:",
    '    after 1, 2 the state is "y": 3 cannot come next (expected "y", got "x")',
    "  operations: 103 succeeded, 0 failed, 0 unknown",
  ]);
});

test("the report names and draws a transaction cycle", async () => {
  const transactions = [
    [
      ["append", "x", 1],
      ["append", "y", 1],
    ],
    [
      ["r", "x", [1]],
      ["r", "y", []],
    ],
    [["r", "y", [1]]],
  ];
  const events = ["invoke", "ok"].flatMap((type) =>
    transactions.map((value, process) => ({ process, type, f: "txn", value })),
  );
  const report = await checkFile({ file: file(lines(...events)), model: { name: "list-append" } });
  expect(report).toMatchObject({ verdict: "illegal", anomalies: [{ name: "G-single" }] });
  expect(report.explanation.split("\n")).toEqual([
    "illegal: G-single, read skew: a transaction saw only some of another transaction's effects",
    "  T1 -> T2 -> T1",
    "  T1 (process 1, lines 2-5): r x [1], r y []",
    "    read y without 1, which T2 appended",
    "  T2 (process 0, lines 1-4): append x 1, append y 1",
    "    appended 1 to x, which T1 read",
    "  operations: 3 succeeded, 0 failed, 0 unknown",
    "hint: the history is read committed; if the system promises no more, use --isolation read-committed",
  ]);
});

describe("the check command", () => {
  const run = (input: string, ...args: string[]) =>
    spawnSync(process.execPath, [JEPSEN, "check", "-", ...args], { input, encoding: "utf8" });
  const written = operation("write", "a", 1);

  test("check reads a history from stdin, prints the verdict, and exits with the matching code", () => {
    const ok = run(lines(...written, ...operation("read", "a", 1)), "--model", "register");
    expect([ok.status, ok.stdout]).toEqual([
      0,
      "ok: linearizable (2 operations, 1 partition)\n  operations: 2 succeeded, 0 failed, 0 unknown\n",
    ]);
    const illegal = run(
      lines(...written, ...operation("read", "a", null)),
      "--model",
      "register",
      "--output",
      "json",
    );
    expect(illegal.status).toBe(1);
    expect(JSON.parse(illegal.stdout)).toMatchObject({ verdict: "illegal", model: "register" });
    expect(run(lines(...written.slice(0, 1)), "--model", "register").status).toBe(2);
  });

  test("check exits 3 and names the invalid input or flag", () => {
    const refused = run("", "--model", "register");
    expect([refused.status, refused.stdout]).toEqual([3, ""]);
    expect(refused.stderr).toMatch(/^stdin: .*found no operation/);
    const permits = run(lines(...written), "--model", "semaphore");
    expect([permits.status, permits.stderr]).toEqual([
      3,
      "stdin: --initial: expected the number of permits, found nothing\n",
    ]);
    const nowhere = run(
      lines(...written),
      "--model",
      "register",
      "--report",
      join(directory, "no", "report.html"),
    );
    expect([nowhere.status, nowhere.stdout]).toEqual([3, ""]);
  });

  test("reads a pipe only once, under any file name, and stops reading at the time limit", async () => {
    const path = file(lines(...operation("write", "a", 1), ...operation("read", "a", 2)));
    const shell = (command: string) =>
      spawnSync("sh", ["-c", command, "sh", process.execPath, JEPSEN, path], { encoding: "utf8" });
    // Write slowly, so that a second reader would get only the remainder.
    const slow = `(head -n 2 "$3"; sleep 0.3; tail -n 2 "$3")`;
    const { status, stdout } = shell(`${slow} | "$1" "$2" check --model register /dev/stdin`);
    expect([status, stdout.split("\n")[0]]).toEqual([1, 'illegal: key "a" is not linearizable']);
    // Keep the command's stdin open while it runs.
    const args = [JEPSEN, "check", "--model", "register", "--time-limit", "1", "-"];
    const { code, stderr } = await new TestProcess([process.execPath, ...args], { stdin: "pipe" }).end();
    expect([code, stderr]).toEqual([
      3,
      "stdin: --time-limit: the time ran out before the end of the input\n",
    ]);
  });

  test("does not overwrite the history file with the report", () => {
    const path = file(lines(...written));
    const args = [JEPSEN, "check", path, "--model", "register", "--report", path];
    const refused = spawnSync(process.execPath, args, { encoding: "utf8" });
    expect([refused.status, refused.stderr]).toEqual([3, expect.stringContaining("is the history file")]);
    expect(readFileSync(path, "utf8")).toBe(lines(...written));
  });

  test.runIf(existsSync("/dev/full"))(
    "exits 4 on an internal failure, which is distinct from every verdict",
    () => {
      // A device that is always full.
      const failed = run(lines(...written), "--model", "register", "--report", "/dev/full");
      expect([failed.status, failed.stdout]).toEqual([4, ""]);
      expect(failed.stderr).toMatch(/ENOSPC/);
    },
    60_000,
  );
});
