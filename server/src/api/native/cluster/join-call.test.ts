import { create } from "@bufbuild/protobuf";
import type { ServerUnaryCall } from "@grpc/grpc-js";
import { type JoinRequest, JoinRequestSchema, type JoinResponse } from "@quorate/proto";
import { expect, it } from "vitest";
import type { Node } from "../../../node/node.js";
import type { CommandBody } from "../../../state-machine/index.js";
import { joinCall } from "./join-call.js";

/** What becomes of a request to join as n4, which an administrator has added: the commands, and the error. */
async function join(request: { readonly incarnation: string; readonly clientEndpoint?: string }) {
  const commands: CommandBody[] = [];
  const node = {
    read: (fresh: () => void) => fresh(),
    memberList: {
      members: () => [{ id: 4, name: "n4", address: "h4:7401", role: "learner", record: undefined }],
      otherIncarnationOf: () => undefined,
    },
    submitBody: (body: CommandBody, _fence: unknown, done: (outcome: object) => void) => {
      commands.push(body);
      done({ kind: "done" });
    },
    leader: 1,
  };
  const call = { request: create(JoinRequestSchema, { name: "n4", ...request }) };
  const error = await new Promise<string>((resolve) => {
    joinCall(node as unknown as Node, 1)(call as ServerUnaryCall<JoinRequest, JoinResponse>, (problem) =>
      resolve(problem === null ? "" : String(Reflect.get(problem, "details"))),
    );
  });
  return { commands, error };
}

it("clients are not told of an endpoint by who only says that he is a member", async () => {
  const { commands, error } = await join({ incarnation: "00ff", clientEndpoint: "evil:7400" });
  expect(error).toBe("");
  expect(commands).toMatchObject([{ kind: "member", name: "n4", incarnation: "00ff", clientEndpoint: "" }]);
});

it("what is kept of a member for ever is no longer than its directory's number", async () => {
  const { commands, error } = await join({ incarnation: "f".repeat(1_000_000) });
  expect(commands).toEqual([]);
  expect(error).toMatch(/up to 64 hexadecimal digits/);
});
