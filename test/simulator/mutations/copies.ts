import type { Mutation } from "./mutation.ts";

/** Bugs that make a local copy of a subtree show a state that never existed. */
export const copyMutations: readonly Mutation[] = [
  {
    name: "cache-shows-half-a-transaction",
    wrong: "a cache shows the changes of a transaction one after the other",
    violates: ["COPY"],
    theme: "watchers",
    edits: [
      {
        file: "sdk/src/recipes/cache/subtree-feed.ts",
        find: "      if ((watch.revision ?? 0) < revision) continue;\n",
        replace: "",
      },
    ],
  },
  {
    name: "cache-keeps-what-was-deleted",
    wrong: "a cache does not forget the keys that are deleted while it follows them",
    violates: ["COPY"],
    theme: "watchers",
    edits: [
      {
        file: "sdk/src/recipes/cache/cache.ts",
        find: "if (entry === undefined) entries.delete(path);\n      else entries.put(entry);",
        replace: "if (entry !== undefined) entries.put(entry);",
      },
    ],
  },
  {
    name: "unreadable-document-taken-for-missing",
    wrong: "a configuration shows the default of a document that somebody wrote and that is no JSON",
    violates: ["COPY"],
    theme: "watchers",
    edits: [
      {
        file: "sdk/src/recipes/config/config-reader.ts",
        find: "validated(this.#schemas, values, stored.issues)",
        replace: "validated(this.#schemas, values)",
      },
    ],
  },
  {
    name: "publication-replaces-the-unseen",
    wrong: "who publishes a configuration replaces one that they have not seen",
    violates: ["COPY"],
    theme: "watchers",
    edits: [
      {
        file: "sdk/src/recipes/config/config.ts",
        find: "if (revision <= ifRevision) return;",
        replace: "if (revision >= 0) return;",
      },
    ],
  },
  {
    name: "relisted-deletes-not-told",
    wrong: "listeners of a cache are not told what was deleted while it could not follow",
    violates: ["COPY"],
    theme: "watchers",
    options: { workloads: ["copies", "watches", "registers"] },
    edits: [
      {
        file: "sdk/src/recipes/cache/cache.ts",
        find: "if (to.get(previous.path) === undefined)",
        replace: "if (to.get(previous.path) !== undefined && !isSameHistory)",
      },
    ],
  },
  {
    name: "cache-told-to-have-arrived",
    wrong: "who waits until a cache has reached a revision is told so at its next change",
    violates: ["COPY"],
    theme: "watchers",
    options: { workloads: ["copies", "watches", "registers"] },
    edits: [
      {
        file: "sdk/src/recipes/cache/cache.ts",
        find: "} else if (this.revision >= revision) resolve();",
        replace: "} else if (revision > 0) resolve();",
      },
    ],
  },
];
