import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../../eventually.ts";
import { unusedPort } from "../../free-ports.ts";
import { TestProcess } from "../../test-process.ts";
import type { Checks } from "./checks.ts";
import { Keys } from "./keys.ts";
import { condaForge, type Needed } from "./programs.ts";
import type { Store } from "./store.ts";

export const needed: readonly Needed[] = [{ program: "traefik", from: condaForge("traefik") }];

/** Starts a service that responds to every request with its own name. */
async function service(name: string): Promise<{ readonly server: Server; readonly url: string }> {
  const server = createServer((_request, response) => void response.end(name)).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

/** Checks that Traefik loads its routes from the store, and picks up changes. */
export async function tryTraefik(store: Store, checks: Checks): Promise<void> {
  const port = await unusedPort();
  const keys = new Keys(store);
  const [blue, green] = await Promise.all([service("blue"), service("green")]);
  const root = "traefik/http";
  const server = `${root}/services/app/loadBalancer/servers/0/url`;
  await keys.put({
    [`${root}/routers/app/rule`]: "PathPrefix(`/app`)",
    [`${root}/routers/app/service`]: "app",
    [server]: blue.url,
  });
  const command = [
    ...["traefik", `--entrypoints.web.address=127.0.0.1:${port}`, "--providers.etcd=true"],
    ...[
      `--providers.etcd.endpoints=${store.endpoints.join(",")}`,
      "--providers.providersThrottleDuration=100ms",
    ],
    ...["--global.checkNewVersion=false", "--global.sendAnonymousUsage=false"],
  ];
  await using traefik = new TestProcess(command, { logFile: join(tmpdir(), "traefik.log") });

  /** Waits until a request for `path` gets the expected response. */
  const answers = async (path: string, wanted: string): Promise<undefined> => {
    let text = "";
    await eventually(async () => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`).catch(() => undefined);
      text = response === undefined ? "nothing" : await response.text();
      return text.trim() === wanted;
    }, `${path} to be answered by ${wanted}`).catch((error: unknown) => {
      throw new Error(`${error}, not by ${text}\n${traefik.output.slice(-1_000)}`);
    });
    return undefined;
  };

  try {
    await checks.that("a route in the store leads to its service", () => answers("/app", "blue"));
    await checks.that("another address of the service is followed", async () => {
      await keys.put({ [server]: green.url });
      return await answers("/app", "green");
    });
    await checks.that("and so it is after the store's leader was killed", async () => {
      const killed = await store.killLeader();
      await keys.put({ [server]: blue.url });
      await answers("/app", "blue");
      store.system.launch(killed);
      await store.system.whole();
      return undefined;
    });
    await checks.that("a new route is served, and a deleted one is not", async () => {
      await keys.put({
        [`${root}/routers/next/rule`]: "PathPrefix(`/next`)",
        [`${root}/routers/next/service`]: "app",
      });
      await answers("/next", "blue");
      for (const key of ["rule", "service"]) await keys.delete(`${root}/routers/app/${key}`);
      return await answers("/app", "404 page not found");
    });
  } finally {
    for (const { server } of [blue, green]) server.close().closeAllConnections();
  }
}
