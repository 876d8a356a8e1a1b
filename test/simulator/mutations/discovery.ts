import type { Mutation } from "./mutation.ts";

const persistentKey = "sdk/src/recipes/discovery/persistent-key.ts";

/** Bugs that list dead service instances, or omit live ones. */
export const discoveryMutations: readonly Mutation[] = [
  {
    name: "registration-on-no-session",
    wrong: "the key of an instance is put without a lease, and outlives its program",
    violates: ["DISCOVERY"],
    theme: "services",
    edits: [{ file: persistentKey, find: '        lease: "session",\n', replace: "" }],
  },
  {
    name: "registration-ends-with-its-session",
    wrong: "an instance is not registered again when its session expired",
    violates: ["DISCOVERY"],
    theme: "services",
    edits: [
      {
        file: persistentKey,
        find: "        await this.#maintainOnSession(client);\n",
        replace:
          "        await this.#maintainOnSession(client);\n        return this.#end(new Closed(this.path));\n",
      },
    ],
  },
  {
    name: "left-and-still-found",
    wrong: "an instance is told to have left while callers still find it",
    violates: ["DISCOVERY"],
    theme: "services",
    edits: [
      {
        file: "sdk/src/recipes/discovery/registration.ts",
        find: "    await this.#drained;\n    await this.#key.leave();\n",
        replace: "    await this.#drained;\n    this.#key.leave().catch(() => undefined);\n",
      },
    ],
  },
  {
    name: "given-up-registration-stays",
    wrong: "a registration that took too long for its caller is not taken back",
    violates: ["DISCOVERY"],
    theme: "services",
    edits: [
      {
        file: "sdk/src/recipes/discovery/registration.ts",
        find: "      key.leave().catch(() => undefined);\n",
        replace: "",
      },
    ],
  },
];
