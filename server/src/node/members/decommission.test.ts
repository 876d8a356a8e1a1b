import { pino } from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { UnknownFormat } from "../../codec/command-format.ts";
import type { DataDirectory } from "../../storage/data-directory.ts";
import { Decommission, type DecommissionParts } from "./decommission.ts";
import { MemberRemoved } from "./member-removed.ts";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

const identity = {
  clusterId: 1,
  memberId: 2,
  name: "n2",
  incarnation: "aa",
  founders: [],
  standing: "formed" as const,
  starts: 3,
  nonces: ["aa"],
} as const;

function decommissionOf(directory: DataDirectory, ended: DecommissionParts["ended"] = () => undefined) {
  return new Decommission({ identity, directory, logger: pino({ level: "silent" }), delayMs: 200, ended });
}

it("a node durably records its removal immediately, and exits after a delay", () => {
  const write = vi.fn();
  const ended = vi.fn();
  const directory = { identityFile: { write } } as unknown as DataDirectory;
  const decommission = decommissionOf(directory, ended);
  decommission.begin("its removal was committed to the log");
  decommission.begin("a peer says so, too");
  expect(write.mock.calls).toEqual([[{ ...identity, standing: "removed" }]]);
  vi.advanceTimersByTime(199);
  expect(ended).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(ended.mock.calls).toEqual([[new MemberRemoved("its removal was committed to the log")]]);
});

it("disables a stale copy of a data directory, but not a directory that another process is using", () => {
  const write = vi.fn();
  let starts = 3;
  const directory = {
    path: "/d",
    identityFile: { write, read: () => ({ ...identity, starts }) },
  } as unknown as DataDirectory;
  const decommission = decommissionOf(directory);
  const said = decommission.disown("member 2 is heard from another process");
  expect(said.message).toMatch(
    /^\/d is not the newest directory of member "n2" \(0000000000000002\): member 2 is heard/,
  );
  expect(write.mock.calls).toEqual([
    [{ ...identity, standing: "disowned", reason: "member 2 is heard from another process" }],
  ]);
  // This is the same directory, and another process now runs on it.
  starts = 4;
  expect(decommission.disown("again").message).toMatch(/does not enforce locks/);
  expect(write).toHaveBeenCalledTimes(1);
});

it("a removed node reports its removal as the cause of an unknown-format error, but not of other errors", () => {
  const directory = { identityFile: { write: () => undefined } } as unknown as DataDirectory;
  const decommission = decommissionOf(directory);
  const [tooNew, broken] = [new UnknownFormat("command format 9"), new Error("the disk failed")];
  expect(decommission.causeOf(tooNew)).toBe(tooNew);
  decommission.begin("its removal was committed to the log");
  expect(decommission.causeOf(tooNew)).toBeInstanceOf(MemberRemoved);
  expect(decommission.causeOf(broken)).toBe(broken);
  decommission.stop();
});
