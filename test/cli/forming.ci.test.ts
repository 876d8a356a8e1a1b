import { once } from "node:events";
import { createServer } from "node:http";
import { expect, it, onTestFinished } from "vitest";
import { InitCluster } from "../cluster/init-cluster.ts";
import { eventuallyPasses } from "../eventually.ts";

/** The findings of `doctor` as texts, by the number of their node's host. */
async function diagnosis(cluster: InitCluster): Promise<Record<string, string>> {
  const { code, stdout } = await cluster.admin("doctor", "--output", "json");
  expect(code).toBe(3);
  return Object.fromEntries(
    JSON.parse(stdout).findings.map(({ node, problem, advice }) => [
      /(\d+):\d+$/.exec(node)?.[1] ?? "cluster",
      `${problem}. ${advice}`,
    ]),
  );
}

it("tells waiting nodes from exited ones, and names each first mistake until the cluster forms", async () => {
  await using cluster = await InitCluster.write(3);
  expect((await diagnosis(cluster)).cluster).toMatch(/^no node responds/);

  cluster.start();
  await eventuallyPasses(async () =>
    expect(await diagnosis(cluster)).toEqual({
      cluster: expect.stringContaining("1 of 3 are running"),
      1: expect.stringContaining(
        `waiting for the other nodes: ${cluster.address("n2", "peer")}: connection refused`,
      ),
      2: expect.stringMatching(/has not been started.*mistyped/),
      3: expect.stringMatching(/has not been started.*mistyped/),
    }),
  );
  expect(await cluster.admin("status")).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/it is running, but has not joined.*1 of 3 are running/s),
  });

  await using earlier = await InitCluster.write(3);
  cluster.startFrom(cluster.path("n3"), "n2");
  cluster.startFrom(earlier.path("n3"), "n3");
  await eventuallyPasses(async () =>
    expect(await diagnosis(cluster)).toMatchObject({
      cluster: expect.stringContaining("3 of 3 are running"),
      2: expect.stringMatching(/issued to n3.*swapped/),
      3: expect.stringContaining("different runs of `quorate init`"),
    }),
  );

  for (const name of ["n2", "n3"]) {
    await cluster.stop(name);
    cluster.start(name);
  }
  await cluster.ready();
});

it("does not take an unready node at the usual HTTP port, or a silent program, for a starting node", async () => {
  await using cluster = await InitCluster.write(2);
  const unready = createServer(({ url }, response) => {
    response.writeHead(url === "/readyz" ? 503 : 200).end('{"reason":"no leader"}');
  });
  for (const [at, server] of [unready, createServer()].entries()) {
    const [host, port] = cluster.address(`n${at + 1}`, "http").split(":");
    await once(server.listen(Number(port), host), "listening");
    onTestFinished(() => void server.close());
  }
  expect((await diagnosis(cluster)).cluster).toMatch(/^no node responds/);
});
