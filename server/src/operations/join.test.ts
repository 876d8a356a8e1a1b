import { expect, it } from "vitest";
import type { Command, CommandBody } from "../state-machine/index.ts";
import { type JoinedNode, join } from "./join.ts";

/** Requests to join as the added member n4. Returns the submitted commands and the error. */
async function joinWith(incarnation: string, level = 14, clusterLevel = 14) {
  const commands: CommandBody[] = [];
  const node = {
    machine: {},
    read: (fresh: () => void) => fresh(),
    memberList: {
      level: clusterLevel,
      members: () => [{ id: 4, name: "n4", address: "h4:7401", role: "learner", record: undefined }],
      otherIncarnationOf: () => undefined,
    },
    submit: ({ body }: Command, done: (outcome: object) => void) => {
      commands.push(body);
      done({ kind: "done" });
    },
  };
  const error = await join(node as unknown as JoinedNode, 1, "n4", incarnation, level).then(() => "", String);
  return { commands, error };
}

it("an unauthenticated join publishes no client endpoint", async () => {
  const { commands, error } = await joinWith("00ff");
  expect(error).toBe("");
  expect(commands).toMatchObject([{ kind: "member", name: "n4", incarnation: "00ff", clientEndpoint: "" }]);
});

it("a join rejects an overlong data directory ID", async () => {
  const { commands, error } = await joinWith("f".repeat(1_000_000));
  expect(commands).toEqual([]);
  expect(error).toMatch(/at most 64 hexadecimal digits/);
});

it("a join is rejected before it is recorded if the node is below the cluster's feature level", async () => {
  const rejected = { commands: [], error: expect.stringContaining("too old") };
  expect(await joinWith("00ff", 14, 15)).toEqual(rejected);
  expect((await joinWith("00ff", 15, 15)).error).toBe("");
});
