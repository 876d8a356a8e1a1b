import { describe, expect, test } from "vitest";
import { checkLinearizability } from "../checkers/linearizability.ts";
import { registerModel } from "../models/register.ts";
import { dialectOf } from "./dialect.ts";
import { type ReadOptions, readHistory } from "./operations.ts";
import { decodeRegisterCall } from "./register-history.ts";

const read = (text: string, options?: ReadOptions) => readHistory(text, decodeRegisterCall, options);
const verdict = (text: string, options?: ReadOptions) =>
  checkLinearizability(registerModel, read(text, options).operations).kind;

describe("format detection from the first line", () => {
  test.each([
    ['{"process": 0}', "jsonl"],
    ["{:process 0}", "edn"],
    ["[{:process 0}", "edn"],
    ["#jepsen.history.Op{:process 0}", "edn"],
    ["; a history", "edn"],
    ["0\t:invoke\t:write\t3", "log"],
    ['[{"process": 0}]', "json"],
    [":nemesis\t:info\t:start\tnil", "log"],
    ["INFO  jepsen.util - 0 :invoke :read nil", "log"],
    ["2016-01-01 INFO  jepsen.core - Running test", "log"],
  ])("detects the history format of the line %s as %s", (line, dialect) => {
    expect(dialectOf(line, 1)).toBe(dialect);
  });

  test("rejects an unknown history format", () => {
    expect(() => dialectOf("time,process,f", 3)).toThrow(/^line 3: expected an event in JSON/);
  });
});

const stale = [
  "{:process 0, :type :invoke, :f :write, :value 1, :index 0}",
  "{:process 0, :type :ok, :f :write, :value 1, :index 1}",
  "{:process :nemesis, :type :info, :f :start, :value nil}",
  "{:process 1, :type :invoke, :f :read, :value nil}",
  "{:process 1, :type :ok, :f :read, :value nil}",
];

describe("a history of Jepsen in EDN", () => {
  test("an EDN history parses the same as one event per line, as a vector, and with multi-line events", () => {
    for (const text of [stale.join("\n"), `[${stale.join(" ")}]`, stale.join("\n").replaceAll(", ", ",\n")]) {
      expect(verdict(text)).toBe("illegal");
      expect(verdict(text.replace(/nil}(\]?)$/, "1}$1"))).toBe("ok");
    }
  });

  test("reports the line on which an EDN event begins", () => {
    const { operations, originOf } = read(stale.join("\n"));
    expect(operations.map(originOf)).toEqual([
      { process: 0, invokeLine: 1, completionLine: 2 },
      { process: 1, invokeLine: 4, completionLine: 5 },
    ]);
    expect(() => read(`${stale[0]}\n${stale[0]}`)).toThrow(/^line 2: process 0 invokes write/);
  });

  test("reads keys from values with the independent option", () => {
    const keyed = [
      "{:process 0, :type :invoke, :f :write, :value [:x 1]}",
      "{:process 0, :type :ok, :f :write, :value [:x 1]}",
      "{:process 1, :type :invoke, :f :read, :value [:y nil]}",
      "{:process 1, :type :ok, :f :read, :value [:y nil]}",
      "{:process 1, :type :invoke, :f :write, :value [:y 2]}",
      "{:process 1, :type :info, :f :write, :error :timeout}",
    ].join("\n");
    expect(verdict(keyed, { independent: true })).toBe("ok");
    expect(verdict(keyed.replaceAll(":y", ":x"), { independent: true })).toBe("illegal");
  });
});

describe("histories from other tools", () => {
  const tuple = (type: string, f: string, key: number, value: number): string =>
    `{:process ${key}, :type ${type}, :f ${f}, :value #jepsen.independent/tuple [${key} ${value}]}`;

  test("reads keys from values that are tagged as independent tuples", () => {
    const text = [
      ...[tuple(":invoke", ":write", 1, 5), tuple(":ok", ":write", 1, 5)],
      ...[tuple(":invoke", ":write", 2, 6), tuple(":ok", ":write", 2, 6)],
      ...[tuple(":invoke", ":read", 1, 5), tuple(":ok", ":read", 1, 5)],
    ].join("\n");
    expect(verdict(text)).toBe("ok");
    expect(verdict(text, { independent: false })).toBe("illegal");
  });

  test("accepts an error reason in place of an unknown value", () => {
    const text =
      "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :info :f :write :value :timed-out}";
    expect(read(text).indeterminate).toBe(1);
  });

  test("skips discarded EDN forms and nemesis events", () => {
    expect(read([...stale.slice(0, 2), `#_ ${stale[3]}`].join("\n")).operations.length).toBe(1);
    const nemesis = '{"process":"nemesis","type":"info","f":"start","value":null}';
    const write = ["invoke", "ok"].map((type) => `{"process":0,"type":"${type}","f":"write","value":1}`);
    expect(read([nemesis, ...write].join("\n")).operations.length).toBe(1);
  });

  test("distinguishes integers beyond double precision from strings that look like them", () => {
    const of = (f: string, value: string): string =>
      [":invoke", ":ok"].map((type) => `{:process 0 :type ${type} :f ${f} :value ${value}}`).join("\n");
    const written = of(":write", "9007199254740993N");
    expect(verdict(`${written}\n${of(":read", "9007199254740993")}`)).toBe("ok");
    expect(verdict(`${written}\n${of(":read", "9007199254740992")}`)).toBe("illegal");
    expect(verdict(`${written}\n${of(":read", '"9007199254740993"')}`)).toBe("illegal");
  });
});

describe("porcupine's log format", () => {
  const log = (...operations: string[]) =>
    operations.map((operation) => `INFO  jepsen.util - ${operation.replaceAll(" ", "\t")}`).join("\n");
  const written = ["0 :invoke :write 1", "0 :ok :write 1"];

  test("treats a failed cas as a false comparison", () => {
    expect(verdict(log(...written, "1 :invoke :cas [2,3]", "1 :fail :cas [2,3]"))).toBe("ok");
    expect(verdict(log(...written, "1 :invoke :cas [1,3]", "1 :fail :cas [1,3]"))).toBe("illegal");
  });

  test("skips nemesis events, hints and other lines, and leaves timed-out operations open", () => {
    const text = [
      "INFO  jepsen.core - Running",
      log(...written, ":nemesis :info :start nil", "1 :invoke :write 2 :hint 0", "1 :info :write :timed-out"),
      log("2 :invoke :read nil", "2 :ok :read 2 :hint 7"),
    ].join("\n");
    expect(verdict(text)).toBe("ok");
    expect(read(text)).toMatchObject({ operations: { length: 3 }, indeterminate: 1 });
  });

  test("reads Jepsen's log format since 2018, Windows line endings, and history.txt", () => {
    const operations = (value: number) =>
      [":invoke :write 3", ":ok :write 3", ":invoke :read nil", `:ok :read ${value}`].map((text) =>
        text.replaceAll(" ", "\t"),
      );
    const spellings = [
      (operation: string) => `INFO [2022-02-15 15:18:33,098] jepsen worker 0 - jepsen.util 0\t${operation}`,
      (operation: string) => `INFO  jepsen.util - 0\t${operation}\r`,
      (operation: string) => `0\t${operation}`,
    ];
    for (const spelled of spellings) {
      expect(verdict(operations(3).map(spelled).join("\n"))).toBe("ok");
      expect(verdict(operations(4).map(spelled).join("\n"))).toBe("illegal");
    }
  });

  test("rejects a malformed operation in a Jepsen log", () => {
    expect(() => read("INFO  jepsen.util - 3 :okay :read nil")).toThrow(/^line 1: /);
  });
});
