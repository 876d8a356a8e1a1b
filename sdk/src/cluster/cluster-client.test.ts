import { create, isMessage } from "@bufbuild/protobuf";
import { type handleUnaryCall, Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import {
  AddMemberResponseSchema,
  ClusterService,
  grpcServiceDefinition,
  MembersRequestSchema,
  MembersResponseSchema,
  RemoveMemberResponseSchema,
  UpdateMemberResponseSchema,
} from "#proto";
import { eventuallyPasses, withGrowingTimeout } from "../../../test/eventually.ts";
import { connect } from "../client/connect.ts";
import type { Quorate } from "../client/quorate.ts";
import { ConnectionHealth } from "../connection/connection-health.ts";
import { MembershipRefused } from "../errors/quorate-error.ts";

const service = grpcServiceDefinition(ClusterService);
const learner = {
  memberId: 15n,
  name: "n4",
  peerAddress: "10.0.0.4:7401",
  clientEndpoint: "",
  learner: true,
  leader: false,
  format: 0,
  zone: "west",
  leaderPriority: 70,
};

let server: Server;
let client: Quorate;
let port: number;
let asked: unknown[] = [];

beforeEach(async () => {
  asked = [];
  server = new Server();
  const answers = <Request, Response>(answer: () => Response): handleUnaryCall<Request, Response> => {
    return ({ request }, callback) => {
      // Ignore the client's automatic member list requests.
      if (!isMessage(request, MembersRequestSchema)) asked.push(request);
      try {
        callback(null, answer());
      } catch (refused) {
        if (refused instanceof Error) callback(refused);
      }
    };
  };
  server.addService(
    {
      addMember: { ...service.addMember },
      updateMember: { ...service.updateMember },
      removeMember: { ...service.removeMember },
      promoteMember: { ...service.promoteMember },
      members: { ...service.members },
    },
    {
      addMember: answers(() => create(AddMemberResponseSchema, { member: learner })),
      updateMember: answers(() => create(UpdateMemberResponseSchema, { member: learner })),
      removeMember: answers(() => create(RemoveMemberResponseSchema, { memberId: 15n })),
      promoteMember: answers(() => {
        const metadata = new Metadata();
        metadata.set("quorate-error", "MEMBERSHIP_REFUSED");
        throw Object.assign(new Error(), {
          code: status.FAILED_PRECONDITION,
          details: "it has not caught up",
          metadata,
        });
      }),
      members: answers(() => create(MembersResponseSchema, { members: [learner] })),
    },
  );
  port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  client = await connect(`127.0.0.1:${port}`, { session: false });
});

afterEach(async () => {
  await client.close();
  server.forceShutdown();
});

it("changes a member's address by name", async () => {
  const member = await client.updateMember("n4", "10.0.0.9:7401");
  expect(member).toEqual({ ...learner, memberId: "000000000000000f" });
  expect(asked).toMatchObject([{ member: "n4", peerAddress: "10.0.0.9:7401" }]);
});

it("adds and removes members, by name", async () => {
  expect(await client.addMember("n4", "10.0.0.4:7401")).toEqual({ ...learner, memberId: "000000000000000f" });
  await client.removeMember("n4");
  expect(asked).toMatchObject([{ name: "n4", peerAddress: "10.0.0.4:7401" }, { member: "n4" }]);
});

it("reports a rejected membership change as a typed error without trying another node", async () => {
  const refused = client.promoteMember("n4");
  await expect(refused).rejects.toThrow(MembershipRefused);
  await expect(refused).rejects.toMatchObject({
    code: "MEMBERSHIP_REFUSED",
    outcome: "did-not-happen",
    message: "it has not caught up",
  });
  expect(asked).toHaveLength(1);
});

it("lists members", async () => {
  expect(await client.members()).toEqual([{ ...learner, memberId: "000000000000000f" }]);
});

it("a snapshot request that the server does not implement reports that the server may be too old", async () => {
  await withGrowingTimeout((timeoutMs) =>
    expect(client.saveSnapshot({ timeoutMs }).next()).rejects.toThrow("too old"),
  );
});

it("does not count an automatic refresh of the members as the application's activity", async () => {
  const served = vi.spyOn(ConnectionHealth.prototype, "markServing");
  const responded = vi.spyOn(ConnectionHealth.prototype, "responded");
  await client.removeMember("n4");
  // Only a ping's response, which a slow machine may add, names the next deadline.
  const responses = () =>
    [...served.mock.calls, ...responded.mock.calls]
      .map(([service]) => service ?? {})
      .filter((each) => !("nextMs" in each));
  await eventuallyPasses(() => expect(responses()).toHaveLength(2));
  expect(responses().map(({ isBackground = false }) => isBackground)).toEqual([false, true]);
});

it("does not retry a call that the one node it is for does not support", async () => {
  const endpoint = `127.0.0.1:${port}`;
  await expect(client.audit("/k", { endpoint, timeoutMs: 10_000 })).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: expect.stringMatching(/^\S+ the server does not support this call: the node is too old/),
  });
});
