import { expect, test } from "vitest";
import { Network, seeded } from "./network.test-support.ts";

function led(seed = 1): Network {
  const network = new Network(3, seed);
  network.elect(1);
  network.tick([1, 2, 3], 4);
  return network;
}

test("the nodes of an idle cluster may sleep for a heartbeat interval, but not while entries are on their way", () => {
  const network = led();
  const idleTicks = (id: number): number => network.node(id).raft.idleTicks;
  if (idleTicks(1) === 1) network.tick([1, 2, 3]);
  expect([1, 2, 3].map(idleTicks)).toEqual([2, 2, 2]);
  network.propose(1, "a");
  expect(idleTicks(1)).toBe(1);
});

test("only the last idle tick sends a message, or changes the role or the contact with the leader", () => {
  let skipped = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const network = led(seed);
    const random = seeded(seed);
    const anyNode = (): number => 1 + Math.floor(random() * 3);
    for (let round = 0; round < 200; round++) {
      const faulty = anyNode();
      if (round % 40 === 10) network.lost = ({ from }) => from === faulty;
      if (round % 40 === 35) network.heal();
      if (random() < 0.05) network.node(faulty).raft.reportDisconnected(anyNode());
      if (random() < 0.02) network.node(faulty).raft.transferLeadership(anyNode());
      for (const { id, raft } of network.nodes.values()) {
        network.work(id);
        const before = { ...raft.status(), hasReady: false };
        // A sleep may be cut short, so the next one can begin at any tick.
        const ticks = random() < 0.3 ? 1 : raft.idleTicks;
        for (let left = ticks - 1; left > 0; left--, skipped++) {
          raft.tick();
          expect({ ...raft.status(), hasReady: raft.hasReady }, `seed ${seed}`).toEqual(before);
        }
        network.tick([id]);
      }
    }
  }
  expect(skipped).toBeGreaterThan(1_000);
});

test("a follower that has lost its leader's connections wakes for every tick", () => {
  const { raft } = led().node(2);
  raft.reportDisconnected(1);
  expect(raft.idleTicks).toBe(1);
});
