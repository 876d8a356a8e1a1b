import { Resolver } from "node:dns/promises";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { eventually } from "../../eventually.ts";
import { unusedPort } from "../../free-ports.ts";
import { TestProcess } from "../../test-process.ts";
import type { Checks } from "./checks.ts";
import { Keys } from "./keys.ts";
import { condaForge, type Needed } from "./programs.ts";
import type { Store } from "./store.ts";

export const needed: readonly Needed[] = [{ program: "coredns", from: condaForge("coredns") }];

/** Checks that CoreDNS serves DNS records from the store. */
export async function tryCoreDns(store: Store, checks: Checks): Promise<void> {
  const port = await unusedPort();
  const keys = new Keys(store);
  const file = join(tmpdir(), "Corefile");
  const zone = `etcd example.test {\n path /skydns\n endpoint ${store.urls.join(" ")}\n}`;
  writeFileSync(file, `.:${port} {\nbind 127.0.0.1\nerrors\n${zone}\n}\n`);
  await using coredns = new TestProcess(["coredns", "-conf", file], {
    logFile: join(tmpdir(), "coredns.log"),
  });
  const resolver = new Resolver({ timeout: 2_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${port}`]);

  /** Waits until a DNS query has the expected result. A failed lookup yields its error code. */
  const answers = async (ask: () => Promise<unknown>, wanted: unknown): Promise<undefined> => {
    let answer: unknown;
    await eventually(
      async () => {
        answer = await ask().catch(({ code }: { code: string }) => code);
        return isDeepStrictEqual(answer, wanted);
      },
      `the answer ${JSON.stringify(wanted)}`,
    ).catch((error: unknown) => {
      throw new Error(`${error}, not ${JSON.stringify(answer)}\n${coredns.output.slice(-1_000)}`);
    });
    return undefined;
  };
  const addresses = async (name: string): Promise<string[]> => (await resolver.resolve4(name)).sort();
  const record = (host: string, more?: object): string => JSON.stringify({ host, ttl: 5, ...more });

  await checks.that("names below a key are resolved to their addresses", async () => {
    await keys.put({
      "/skydns/test/example/www/a": record("192.0.2.1"),
      "/skydns/test/example/www/b": record("192.0.2.2"),
    });
    return await answers(() => addresses("www.example.test"), ["192.0.2.1", "192.0.2.2"]);
  });
  await checks.that("services and texts are, too", async () => {
    await keys.put({
      "/skydns/test/example/db": record("192.0.2.3", { port: 5432, priority: 10 }),
      "/skydns/test/example/note": JSON.stringify({ text: "a text", ttl: 5 }),
    });
    const service = { name: "db.example.test", port: 5432, priority: 10, weight: 100 };
    await answers(() => resolver.resolveSrv("db.example.test"), [service]);
    return await answers(() => resolver.resolveTxt("note.example.test"), [["a text"]]);
  });
  await checks.that("changed and deleted records are seen at once", async () => {
    await keys.put({ "/skydns/test/example/www/a": record("192.0.2.9") });
    await answers(() => addresses("www.example.test"), ["192.0.2.2", "192.0.2.9"]);
    for (const key of ["a", "b"]) await keys.delete(`/skydns/test/example/www/${key}`);
    return await answers(() => addresses("www.example.test"), "ENOTFOUND");
  });
  await checks.that("and so they are after the store's leader was killed", async () => {
    const killed = await store.killLeader();
    await keys.put({ "/skydns/test/example/www": record("192.0.2.4") });
    await answers(() => addresses("www.example.test"), ["192.0.2.4"]);
    store.system.launch(killed);
    await store.system.whole();
    return undefined;
  });
}
