import { expect, it } from "vitest";
import { Fenced, PermissionDenied, Unavailable } from "#sdk";
import { runWithJobFence } from "./job-fence.ts";

it.each([
  [new Fenced("no"), [/fenced by \/job, the lock of the job that started it\. .*--unfenced/]],
  [new PermissionDenied("no"), [/fenced by \/job, .* permission to list that lock\. .*--unfenced/]],
  [new Unavailable("no"), []],
])("mentions an inherited fence only after an error that it can cause: $0.code", async (error, expected) => {
  const lines: string[] = [];
  const terminal = { env: { QUORATE_FENCE: "7:/job" }, error: (line: string) => lines.push(line) };
  const running = runWithJobFence({ fenceKey: {} }, {}, terminal, () => Promise.reject(error));
  await expect(running).rejects.toBe(error);
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});
