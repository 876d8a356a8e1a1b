import { expect, it } from "vitest";
import { Fenced } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const LOCK = "/owned/lock";
const PROTECTED = "/owned/protected";

it("fenced writes of a former lock owner are rejected", async () => {
  await using cluster = await LocalCluster.start();
  await using former = await cluster.connect();
  await using other = await cluster.connect();
  const lost = await former.lock(LOCK);
  await former.put(PROTECTED, "first", { fence: lost });
  const waiting = other.lock(LOCK);

  await other.delete(lost.path);
  await expect(former.put(PROTECTED, "late", { fence: lost })).rejects.toBeInstanceOf(Fenced);
  await using next = await waiting;
  expect(next.token).toBeGreaterThan(lost.token);
  await other.put(PROTECTED, "second", { fence: next });
  await expect(former.delete(PROTECTED, { fence: lost })).rejects.toBeInstanceOf(Fenced);
  await expect(former.txn({}, { fence: lost })).rejects.toBeInstanceOf(Fenced);
  await expect(former.grantLease(5_000, { fence: lost })).rejects.toBeInstanceOf(Fenced);
  await expect(former.quota.set("/owned", { keysMax: 1 }, { fence: lost })).rejects.toBeInstanceOf(Fenced);
  const { id } = await former.grantLease(60_000, { fence: next });
  await expect(former.revokeLease(id, { fence: lost })).rejects.toBeInstanceOf(Fenced);
  await former.revokeLease(id, { fence: next });
  await former.quota.set("/owned/quota", { keysMax: 7 }, { fence: next });
  await expect(former.quota.delete("/owned/quota", { fence: lost })).rejects.toBeInstanceOf(Fenced);
  expect(await former.quota.get("/owned/quota")).toMatchObject({ keysMax: 7 });
  await former.quota.delete("/owned/quota", { fence: next });
  expect((await former.get(PROTECTED))?.text()).toBe("second");
  await eventually(() => lost.signal.aborted, "the former owner to be told");
  await cluster.waitForAgreement();
});
