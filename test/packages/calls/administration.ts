import { deepStrictEqual as equal, ok, rejects } from "node:assert";
import { eventually } from "../../eventually.ts";
import { type Context, collect, patient } from "./context.ts";

export async function cluster({ quorate, sdk }: Context): Promise<void> {
  equal((await quorate.status()).role, "leader");
  ok(await quorate.report());
  equal(await quorate.logLevel("warn"), "warn");
  equal((await quorate.audit("/", { recursive: true })).kept, false);
  ok(Array.isArray(await quorate.timeline()));
  ok((await quorate.survey()).every(({ status }) => status !== undefined));
  const pieces = await collect(quorate.saveSnapshot());
  equal(Buffer.concat(pieces.map(({ data }) => data)).length, pieces[0]?.totalBytes);

  // The learner never starts, so it can take neither a vote nor the leadership.
  ok((await quorate.addMember("learner", "127.0.0.1:1")).learner);
  equal((await quorate.updateMember("learner", "127.0.0.1:2")).peerAddress, "127.0.0.1:2");
  await rejects(quorate.promoteMember("learner"), sdk.MembershipRefused);
  await rejects(quorate.transferLeadership("learner"), sdk.MembershipRefused);
  // A leader counts a member as stopped only once it has led for an election timeout.
  const replace = () =>
    quorate.replaceMember("learner").catch((error: unknown) => {
      if (!(error instanceof sdk.MembershipRefused)) throw error;
    });
  ok((await eventually(replace, "the learner to count as stopped"))?.learner);
  await quorate.removeMember("learner");
  equal((await quorate.members()).length, 1);

  equal(await quorate.raiseRevision(100_000), 100_000);
  const put = { value: "", createRevision: 200_000, version: 1 };
  const changes = [{ path: "/imported", modRevision: 200_000, put }];
  equal(await quorate.importBatch({ revision: 200_000, changes, leases: [] }), 200_001);
}

export async function authentication({ quorate, sdk, endpoint }: Context): Promise<void> {
  const { token } = await quorate.auth.enable();
  await using root = await sdk.connect(endpoint, { ...patient, token, session: false });
  const { auth } = root;
  equal((await auth.whoAmI()).user, "root");
  await auth.setRole("reader", { rules: [{ rights: ["read"], path: "/a" }] });
  await auth.setUser("ann", ["reader"]);
  ok((await auth.listRoles()).some(({ name }) => name === "reader"));
  ok((await auth.listUsers()).some(({ name }) => name === "ann"));
  ok((await auth.check("ann", "read", "/a")).allowed);
  await auth.setPassword("ann", "a long password");
  ok((await auth.login("ann", "a long password")).token);
  const { id } = await auth.createToken("ann");
  ok((await auth.listTokens()).some((each) => each.id === id));
  ok(await auth.deleteToken(id));
  await auth.deleteUser("ann");
  await auth.deleteRole("reader");
  const { records } = await auth.save();
  await auth.disable();
  equal(await auth.restore(records), undefined);
}
