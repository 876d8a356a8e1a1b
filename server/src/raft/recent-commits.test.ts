import { expect, test } from "vitest";
import { type Envelope, Network } from "./network.test-support.ts";

/** The election timeout of `Network`, in ticks. */
const TIMEOUT_TICKS = 10;

/** Node 1 leads alone, and node 2 is a learner with the whole log. */
function withLearner(): Network {
  const network = new Network(1);
  network.join(2);
  network.tick([1], 1);
  expect(network.addLearner(1, 2).accepted).toBe(true);
  network.tick([1, 2], TIMEOUT_TICKS);
  return network;
}

const promote = (network: Network) => network.node(1).raft.changeMembership({ kind: "promote", id: 2 });

test("a distant learner that keeps up is promoted, although it is hundreds of entries behind", () => {
  const network = withLearner();
  const { raft } = network.node(1);
  const onTheWay: Envelope[][] = [[]];
  for (let tick = 0; tick < 3 * TIMEOUT_TICKS; tick++) {
    // Empty entries, so that one message holds them all.
    for (let entry = 0; entry < 100; entry++) raft.propose(new Uint8Array(0));
    raft.tick();
    network.work(1);
    onTheWay.push(network.inTransit.splice(0));
    for (const envelope of onTheWay.shift() ?? []) network.deliver(envelope);
    network.work(2);
  }
  expect(raft.status().commitIndex - (raft.followers()[0]?.matchIndex ?? 0)).toBeGreaterThan(200);
  expect(promote(network).accepted).toBe(true);
});

test("a learner that has lacked a single entry for an election timeout is not promoted", () => {
  const network = withLearner();
  network.lost = ({ message }) => message.kind === "appendEntries";
  network.propose(1, "a");
  network.tick([1, 2], TIMEOUT_TICKS + 1);
  expect(network.node(1).raft.followers()).toMatchObject([{ state: "replicate", active: true }]);
  expect(promote(network)).toEqual({ accepted: false, reason: "learnerBehind" });
  network.lost = () => false;
  network.tick([1, 2], TIMEOUT_TICKS);
  expect(promote(network).accepted).toBe(true);
});
