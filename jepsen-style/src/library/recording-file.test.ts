import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { checkTexts } from "../checks/history-check.ts";
import { Recorder } from "./recorder.ts";
import { RecordingFile } from "./recording-file.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-recorder-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const path = (name) => join(folder, name);
const linesOf = (name) => readFileSync(path(name), "utf8").trimEnd().split("\n");
const write = (recorder, input, call = () => null) => recorder.record({ f: "write", input }, call);
const checked = (...files) =>
  checkTexts(
    files.map((lines, at) => ({ name: `${at}.jsonl`, lines })),
    { model: { name: "register" } },
  );

it("has written an invocation when its call begins", async () => {
  const recorder = new Recorder({ file: path("a") });
  const during = await write(recorder, 1, () => linesOf("a"));
  expect(during.map((line) => JSON.parse(line).type)).toEqual(["invoke"]);
  expect(linesOf("a")).toEqual(recorder.lines);
});

it("refuses the file of an earlier process, and leaves it as it is", async () => {
  const recorder = new Recorder({ file: path("a") });
  await write(recorder, 1);
  expect(() => new Recorder({ file: path("a") })).toThrow("give each start of a process its own file");
  expect(linesOf("a")).toEqual(recorder.lines);
});

it("saves over the history of another recorder", async () => {
  const [a, b] = [new Recorder(), new Recorder()];
  await Promise.all([write(a, 1), write(b, 2)]);
  for (const recorder of [a, b, a]) await recorder.save(path("a"));
  await write(b, 3);
  expect(linesOf("a")).toEqual(a.lines);
});

it("saves a copy without leaving its own file", async () => {
  const recorder = new Recorder({ file: path("a") });
  await write(recorder, 1);
  await recorder.save(path("copy"));
  await write(recorder, 2);
  expect([linesOf("a"), linesOf("copy")]).toEqual([recorder.lines, recorder.lines.slice(0, 2)]);
});

it("returns the result of a call after the disk has filled up, and begins no further call", async () => {
  const recorder = new Recorder({ file: path("a") });
  const fillDisk = () => {
    vi.spyOn(RecordingFile.prototype, "append").mockImplementation(() => {
      throw new Error("ENOSPC");
    });
    return "done";
  };
  expect(await write(recorder, 1, fillDisk)).toBe("done");
  const call = vi.fn();
  await expect(write(recorder, 2, call)).rejects.toThrow(/the call was not made.*ENOSPC/);
  expect(call).not.toHaveBeenCalled();
});

it("skips a line that was cut off, but only at the end of a recording", async () => {
  const [writer, reader] = [new Recorder(), new Recorder()];
  await write(writer, 1);
  await write(writer, 2);
  await reader.record({ f: "read" }, () => 2);
  const cut = (at) => writer.lines.with(at, writer.lines[at].slice(0, 20));
  expect(checked(cut(3), reader.lines)).toMatchObject({
    verdict: "ok",
    indeterminate: 1,
    notes: [expect.stringMatching(/cut off.*line 4$/)],
  });
  expect(() => checked(cut(2), reader.lines)).toThrow("0.jsonl: line 3: expected one JSON object");
});
