import { expect, it } from "vitest";
import { ConfigReader } from "./config-reader.ts";

/** A reader of an empty directory, as a node with this history ID has sent it. */
function readerIn(history: string | undefined) {
  const cache = {
    history,
    silentMs: 0,
    signal: new AbortController().signal,
    entries: () => [],
    onChange: () => () => undefined,
  };
  return new ConfigReader(cache, "/config", {}, undefined);
}

it("starts on a new cluster whose node did not know its history ID yet, although the client did", async () => {
  const reader = readerIn(undefined);
  await reader.start("a".repeat(16));
  expect(reader.current.documents).toEqual({});
});

it("does not start on another history that has no documents", async () => {
  await expect(readerIn("b".repeat(16)).start("a".repeat(16))).rejects.toMatchObject({
    code: "HISTORY_CHANGED",
  });
});
