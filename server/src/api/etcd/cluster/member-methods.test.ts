import { expect, it, vi } from "vitest";
import { Cluster, type MemberListResponse } from "#proto/etcd";
import type { KnownMember } from "../../../node/members/member-list.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import { Operations } from "../../../operations/operations.ts";
import { RequestClient } from "../../../operations/origin.ts";
import { Headers } from "../header.ts";
import { memberMethods } from "./member-methods.ts";

const client = new RequestClient({ user: "" }, "127.0.0.1:1", unlimited);

/** Calls a method of the service on a node that knows one member. */
function serviceWith(member: Partial<KnownMember>) {
  const administer = vi.fn((_change: unknown, done: (outcome: object) => void) =>
    done({ kind: "done", memberId: 1 }),
  );
  const node = {
    machine: { isApplied: true, revision: 1 },
    status: { id: 1, term: 1 },
    afterApply: (read: () => void) => read(),
    read: (fresh: () => void) => fresh(),
    onStop: () => undefined,
    memberList: { members: () => [{ id: 1, name: "n1", role: "voter", ...member }] },
    administer,
  } as never;
  const operations = new Operations(node);
  const methods = memberMethods(
    node,
    operations,
    new Headers(node, operations.state, 1),
    { of: () => undefined } as never,
    "https",
  );
  const call = async (desc: object, request: object): Promise<unknown> =>
    methods.find((method) => method.desc === desc)?.serve(request as never, client);
  return { call, administer };
}

it("MemberUpdate rejects a peer URL without a port, as the native API does", async () => {
  const { call, administer } = serviceWith({ address: "old:1" });
  const update = (url: string) => call(Cluster.method.memberUpdate, { ID: 1n, peerURLs: [url] });
  await expect(update("http://foo")).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  expect(administer).not.toHaveBeenCalled();
  await update("http://foo:2380");
  expect(administer.mock.lastCall?.[0]).toMatchObject({ case: "update", value: { peerAddress: "foo:2380" } });
});

it("lists a member's updated address before the member republishes it, with the peer port's scheme", async () => {
  const record = { peerAddress: "old:1" } as KnownMember["record"];
  const { call } = serviceWith({ address: "new:1", readdressed: true, record });
  const { members } = (await call(Cluster.method.memberList, { linearizable: false })) as MemberListResponse;
  expect(members).toMatchObject([{ peerURLs: ["https://new:1"] }]);
});
