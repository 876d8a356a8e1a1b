import { expect, it } from "vitest";
import { waitForLeader } from "./leader-wait.ts";

/** A status in which the other nodes name n1 as the leader, and n1 has this role. */
const viewWith = (role) => ({
  nodes: [{ name: "n1", role }],
  leadership: { state: "led", leader: "n1", isReachable: role === "leader" },
});

it.each([
  ["continues until the named leader reports that it leads", ["candidate", "follower", "leader"]],
  ["asks a named leader again, which may have started meanwhile", ["unreachable", "leader"]],
  ["ends if only the other nodes can reach the leader", ["unreachable", "unreachable"]],
])("the wait for a leader %s", async (_, roles) => {
  const views = roles.map(viewWith);
  const last = views.at(-1);
  expect(await waitForLeader(async () => views.shift(), 60_000)).toBe(last);
});
