import { expect, it } from "vitest";
import { LogLevels } from "./log-levels.ts";
import { createLogger } from "./logger.ts";
import { MemberNames } from "./member-names.ts";

it("a log level change applies to a logger and to its existing and future children", () => {
  const lines: string[] = [];
  const levels = new LogLevels("info");
  const sink = { write: (line: string) => void lines.push(JSON.parse(line).msg) };
  const logger = createLogger({ level: "info", format: "json", node: "n1" }, new MemberNames(), sink, levels);
  const child = logger.child({ peer: 1 });
  const say = (word: string): void => {
    for (const each of [logger, child, logger.child({})]) each.debug(word);
  };
  say("before");
  levels.change("debug");
  say("meanwhile");
  levels.change("error");
  child.warn("after");
  expect(lines).toEqual(["meanwhile", "meanwhile", "meanwhile"]);
});

it("a signal toggles the log level between debug and the configured level", () => {
  const levels = new LogLevels("warn");
  const told = [1, 2, 3].map(() => {
    levels.toggle();
    return levels.current;
  });
  expect(told).toEqual(["debug", "warn", "debug"]);
});
