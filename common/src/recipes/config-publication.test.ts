import { expect, it } from "vitest";
import { publication } from "./config-publication.ts";
import { readStoredState } from "./config-state.ts";
import { ConfigPaths } from "./configurations.ts";

const paths = new ConfigPaths("/c");

/** Returns the keys written by publishing the document `a`, after `text` was put directly into its key. */
function writtenOver(text: string): unknown {
  const entry = { path: "/c/a", modRevision: 7, text: () => text, json: () => JSON.parse(text) };
  const planned = publication(paths, readStoredState(paths, [entry]), new Map([["a", 2]]), undefined);
  return "writes" in planned ? planned.writes.map(([path]) => path) : planned;
}

it("publishing saves directly written documents as a version, unless one is invalid JSON", () => {
  expect(writtenOver("1")).toEqual(["/c/a", paths.successor(7), paths.version(7)]);
  expect(writtenOver("{")).toEqual(["/c/a", paths.successor(7)]);
});

it.each([1, 590, 5_000])(
  "a configuration that is copied at revision %i stays changeable and in order",
  (start) => {
    const store = new Map<string, { text: string; modRevision: number }>();
    const read = () =>
      readStoredState(
        paths,
        [...store].map(([path, { text, modRevision }]) => ({
          path,
          modRevision,
          text: () => text,
          json: () => JSON.parse(text),
        })),
      );
    const values = [0];
    const publish = (modRevision: number): void => {
      const planned = publication(paths, read(), new Map([["a", values.length]]), undefined);
      if ("tooLarge" in planned) throw new Error(planned.tooLarge);
      for (const [path, expected] of planned.expected)
        expect(store.get(path)?.modRevision ?? 0).toBe(expected);
      for (const [path, text] of planned.writes) {
        if (text === undefined) store.delete(path);
        else store.set(path, { text, modRevision });
      }
      values.unshift(values.length);
      const {
        revision,
        versions: [...versions],
      } = read();
      expect([revision, versions[0]?.revision]).toEqual([modRevision, modRevision]);
      expect(versions.map(({ documents }) => documents.a)).toEqual(values.slice(0, 20));
      expect(new Set(versions.map((each) => each.revision)).size).toBe(versions.length);
    };
    store.set("/c/a", { text: "0", modRevision: 600 });
    for (const revision of [601, 602, 610]) publish(revision);
    for (const entry of store.values()) entry.modRevision = start;
    for (let n = 1; n < 40; n += 1) publish(start + n);
  },
);
