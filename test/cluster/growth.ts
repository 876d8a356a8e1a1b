import { expect } from "vitest";
import { MembershipRefused, type Quorate } from "#sdk";
import { eventually } from "../eventually.ts";
import type { LocalCluster } from "./local-cluster.ts";

/** Adds a node, starts it, and promotes it to voter once it has caught up. Returns its index. */
export async function grow(cluster: LocalCluster, quorate: Quorate): Promise<number> {
  const index = await cluster.newNode();
  const { name } = cluster.node(index);
  const added = await quorate.addMember(name, cluster.peerAddress(index));
  expect(added).toMatchObject({ name, learner: true });
  cluster.launch(index);
  await promote(quorate, name);
  return index;
}

/** Promotes a learner as soon as it has caught up. */
async function promote(quorate: Quorate, name: string): Promise<void> {
  await eventually(async () => {
    try {
      return !(await quorate.promoteMember(name)).learner;
    } catch (error) {
      if (error instanceof MembershipRefused && /caught up/.test(error.message)) return false;
      throw error;
    }
  }, `${name} to be promoted`);
}
