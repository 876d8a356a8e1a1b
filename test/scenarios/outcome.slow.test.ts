import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

const PUTS = 10;

it.each([
  ["applied", "returns to lead"],
  ["not-applied", "is replaced"],
])("writes that time out at an isolated leader are reported as %s if it %s", (kind) =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const { leader, followers } = cluster;
    const client = await connect({ at: leader, sessionTtlMs: 60_000 });
    cluster.kill(followers);
    const paths = Array.from({ length: PUTS }, (_, i) => `/given-up/${i}`);
    const errors = await Promise.all(
      paths.map((path) => client.put(path, "1", { timeoutMs: 400 }).catch((error) => error)),
    );
    expect(errors.map(({ code }) => code)).toEqual(paths.map(() => "OUTCOME_UNKNOWN"));

    if (kind === "applied") cluster.start(followers[0]);
    else {
      cluster.kill(leader);
      cluster.start(followers);
      await until(() => cluster.leader);
      await cluster.settled();
      cluster.start(leader);
    }

    // Another client can query the outcomes with the saved mutation IDs.
    const other = await connect();
    for (const [at, { mutation }] of errors.entries()) {
      const outcome = await (at % 2 === 0 ? client : other).outcome(JSON.parse(JSON.stringify(mutation)));
      expect(outcome).toMatchObject(kind === "applied" ? { kind, result: { path: paths[at] } } : { kind });
    }
    // The outcome is final.
    await advance(10_000);
    expect((await other.list("/given-up")).nodes).toHaveLength(kind === "applied" ? PUTS : 0);
  }),
);
