import { describe, expect, it } from "vitest";
import type { LogFormat } from "../options/server-options.ts";
import { createLogger } from "./logger.ts";
import { MemberNames } from "./member-names.ts";

/** The output of a logger after `say` has used it. */
function written(
  format: LogFormat,
  say: (logger: ReturnType<typeof createLogger>) => void,
  term = 0,
): string {
  const names = new MemberNames();
  names.term = () => term;
  names.lookUp = (id) => (id === 255 ? "n2" : undefined);
  let text = "";
  const sink = {
    write: (line: string) => {
      text += line;
    },
  };
  say(createLogger({ level: "info", format, node: "n1" }, names, sink));
  return text;
}

describe("the log", () => {
  it("log lines have ISO 8601 times, level names, and members formatted as in `member list`", () => {
    const line = written("json", (logger) => logger.warn({ peer: 255, clusterId: 4096 }, "lost"));
    expect(JSON.parse(line)).toEqual({
      level: "warn",
      time: expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/),
      node: "n1",
      peer: "n2 (00000000000000ff)",
      clusterId: "0000000000001000",
      msg: "lost",
    });
  });

  it("child loggers also name members, and an unknown member is logged by id alone", () => {
    const line = written("json", (logger) => logger.child({ peer: 255 }).info({ from: 16 }, "heard"));
    expect(JSON.parse(line)).toMatchObject({ peer: "n2 (00000000000000ff)", from: "0000000000000010" });
  });

  it("every JSON log line has the current term, unless it specifies another", () => {
    const lines = written(
      "json",
      (logger) => {
        logger.info("still there");
        logger.info({ term: 6 }, "leadership changed");
      },
      7,
    );
    const terms = lines.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line).term]));
    expect(terms).toEqual([7, 6]);
  });

  it("the text log format writes one readable line per message", () => {
    const line = written("text", (logger) => logger.info({ peer: 255, term: 7 }, "connected"));
    expect(line).toMatch(
      /^\[\d{4}-\d\d-\d\dT[\d:.]+Z\] INFO: n1: connected \{"peer":"n2 \(00000000000000ff\)","term":7\}\n$/,
    );
  });
});
