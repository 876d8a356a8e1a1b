import { expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

// A leader makes automatic changes only after the members have been stable for ten seconds. These tests
// mostly wait, so they run concurrently.

const flags = ["--promotion", "automatic", "--remove-dead-after-ms", "10000"];

it.concurrent("a newly added node automatically replaces a dead member", async () => {
  await using cluster = await LocalCluster.start({ flags, defaultTimeouts: true });
  await using client = await cluster.connect({ requestTimeoutMs: 20_000 });
  const lost = ((await cluster.waitForLeader()) + 1) % 3;
  await cluster.kill(lost);

  const added = await cluster.newNode();
  await client.addMember(cluster.node(added).name, cluster.peerAddress(added));
  cluster.launch(added);
  const expected = [0, 1, 2, added]
    .filter((index) => index !== lost)
    .map((index) => cluster.node(index).name);
  await eventually(async () => {
    const members = await client.members();
    return (
      members.every(({ learner }) => !learner) && members.map(({ name }) => name).join() === expected.join()
    );
  }, `${expected.join()} to be the members`);
  const log = (): string => [0, 1, 2, added].map((index) => cluster.log(index)).join("");
  await eventually(() => /promoted a learner/.test(log()), "the log to tell of the vote");
  await eventually(
    () => /removed a voter that was unreachable for too long/.test(log()),
    "the log to say why",
  );
});

it.concurrent("an added member is promoted to voter automatically", async () => {
  await using growing = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  const index = await growing.newNode();
  const { name } = growing.node(index);
  const grow = (...args: string[]) => cli(["member", ...args], { endpoints: growing.endpoints.slice(0, 1) });
  const added = await grow("add", name, growing.peerAddress(index), "--promote");
  expect(added.stdout).toMatch(/--promotion automatic\n\nIt is promoted automatically/);
  growing.launch(index, ["--promotion", "automatic"]);
  await eventually(async () => / voter /.test((await grow("list")).stdout), `${name} to vote`);
  await eventually(() => /promoted a learner/.test(growing.log(0)), "the log to tell of it");
});

const placements: Readonly<Record<string, readonly string[]>> = {
  n1: ["--zone", "east", "--leader-priority", "0"],
  n2: ["--zone", "east"],
  n3: ["--zone", "west", "--leader-priority", "100"],
};

it.concurrent("the preferred node becomes leader, and a zone whose loss would break the quorum is reported", async () => {
  await using cluster = await LocalCluster.start({
    flags: (name) => placements[name] ?? [],
    defaultTimeouts: true,
  });
  await eventually(async () => (await cluster.tryLeader()) === 2, "n3 to lead");

  const told = () => cli(["member", "list"], { endpoints: cluster.endpoints });
  // The node may be leader from the start, before every node has announced its zone and priority.
  await eventually(
    async () => /east.*east.*west/s.test((await told()).stdout),
    "every node to tell its zone",
  );
  const list = await told();
  expect(list.stdout).toMatch(
    /FORMAT +ZONE +PRIORITY\nn1 .* east +0\nn2 .* east +50\nn3 .* leader .* west +100\n$/,
  );
  expect(list.stderr).toMatch(/losing zone east would leave 1 of 3 voters, but 2 are needed/);

  const doctor = await cli(["doctor", "--output", "json"], { endpoints: cluster.endpoints });
  expect(doctor.stdout).toMatch(/"check": ?"zones"/);
});
