import { once } from "node:events";
import { hostname } from "node:os";
import * as v from "valibot";
import { describe, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { Random } from "../simulator/world/random.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

const times = (count, make) => Promise.all(Array.from({ length: count }, (_, at) => make(at)));
const untilStopped = (signal) => once(signal, "abort");

describe.runIf(program !== undefined).each([1, 2])("the lists of generated store %i", (seed) => {
  const site = openConsole(1);
  const printed = async (...args) =>
    JSON.parse((await cli([...args, "-o", "json"], { endpoints: site.cluster.endpoints })).stdout);

  it("have the counts of the command line", async () => {
    const random = new Random(seed);
    /** Draws paths that are often below each other. */
    const paths = (root, count) => {
      const drawn = [root];
      for (let at = 0; at < count; at += 1) drawn.push(`${random.pick(drawn)}/n${at}`);
      return drawn.slice(1);
    };
    await using client = await site.cluster.connect();
    const queues = paths("/queues", 8);
    for (const path of queues) {
      const queue = client.queue(path, { attemptsMax: random.pick([1, 5]) });
      await times(random.integer(10, 40), () => queue.send("now", { priority: random.integer(0, 9) }));
      await times(random.integer(0, 300), (at) => queue.send("later", { delayMs: 3_600_000 + at * 1_000 }));
      await times(random.integer(0, 4), async () => (await queue.receive()).retry({ delayMs: 3_600_000 }));
      await times(random.integer(0, 4), () => queue.receive());
    }
    for (const [at, path] of paths("/locks", 170).entries()) {
      const take = [client.lock, client.readLock, client.writeLock][at % 3].bind(client);
      await take(path);
      if (at % 10 === 0) take(path).catch(() => undefined);
    }
    await client.semaphore("/permits", 2);
    await client.partitions("/teams/billing", 4, untilStopped, { settleMs: 1 });
    await times(random.integer(200, 300), (at) => client.put(`/expiring/${at}/key`, "", { ttlMs: 600_000 }));
    for (const path of paths("/services", 6))
      await times(random.integer(1, 4), (at) => client.register(path, `h:${at + 1}`));
    for (const path of ["/config/shop", "/config/shop/eu"])
      await (await client.config(path, { a: v.any() })).publish({ a: 1 });
    for (const path of ["/teams/billing/offsets/1", "/i18n/messages", "/chat/room1/messages/1"])
      await client.put(path, "1");
    await eventually(
      async () => (await printed("who", "/teams", "-r")).contenders.length === 4,
      "the partitions",
    );

    const page = await site.browser.open(`${site.address()}#/coordination/queues`);
    const show = async (tab, items) => {
      await page.goto(`${site.address()}#/coordination/${tab}`);
      await page.locator(items).first().waitFor();
      expect(await page.getByText("may be incomplete").count()).toBe(0);
      return page.locator(items);
    };
    const counts = await Promise.all(queues.toSorted().map((path) => printed("queue", "count", path)));
    expect(await (await show("queues", "[aria-label=Queues] tbody td")).allTextContents()).toEqual(
      counts.flatMap(({ key, ready, taken, delayed, dead }) =>
        [key, ready, taken, delayed, dead].map(String),
      ),
    );

    const { contenders } = await printed("who");
    const withState = (wanted) => contenders.filter(({ state }) => state === wanted).length;
    expect(await (await show("locks", ".lock h2")).allTextContents()).toEqual([
      ...new Set(contenders.map(({ key }) => key)),
    ]);
    expect([await page.locator(".holders li").count(), await page.locator(".queue li").count()]).toEqual([
      withState("holds"),
      withState("waits"),
    ]);
    for (const filter of ["/perm", "/pe", "ermi"]) {
      await page.getByRole("searchbox").fill(filter);
      await eventually(
        async () => (await page.locator(".lock h2").allTextContents()).join() === "/permits",
        filter,
      );
    }

    expect(await (await show("services", ".instances li")).count()).toBe(
      (await printed("service", "ls")).instances.length,
    );
    expect(await (await show("work", ".card h2")).allTextContents()).toEqual(["/teams/billing"]);
    await show("configurations", "summary");
    expect(await page.locator(".card h2").allTextContents()).toEqual(["/config/shop", "/config/shop/eu"]);

    const ids = page.locator("tbody td:first-child");
    await show("sessions", "progress");
    const listed = await ids.allTextContents();
    const next = page.getByRole("button", { name: "Next page" });
    while (await next.isEnabled()) {
      await next.click();
      await eventually(
        async () => !listed.includes((await ids.allTextContents())[0] ?? listed[0]),
        "the next page",
      );
      listed.push(...(await ids.allTextContents()));
    }
    expect(listed).toEqual((await printed("lease", "ls")).leases.map(({ id }) => String(id)));
  }, 120_000);
});

describe.runIf(program !== undefined)("the coordination page", () => {
  const site = openConsole(1);

  it("keeps the selected version of a configuration when another is published", async () => {
    await using config = await site.quorate.config("/pinned", { a: v.any() });
    for (const note of ["first", "second", "third"]) await config.publish({ a: note }, { note });
    const page = await site.browser.open(`${site.address()}#/coordination/configurations`);
    await page.getByText("Versions", { exact: true }).click();
    await page.getByRole("button", { name: "second" }).click();
    await config.publish({ a: "bad" }, { note: "bad" });
    await page.getByRole("button", { name: "bad" }).waitFor();
    expect(await page.getByRole("button", { pressed: true }).textContent()).toContain("second");
  });

  it("says whom a release or a revocation affects and what follows, also on a phone", async () => {
    await using client = await site.cluster.connect({ applicationName: "billing" });
    await times(2, () => client.readLock("/read"));
    const viewport = { width: 390, height: 800 };
    const page = await site.browser.open(`${site.address()}#/coordination/locks`, { viewport });
    await page.getByText("billing on").first().waitFor();
    await page.getByRole("button", { name: "Force release…" }).first().click();
    expect(await page.getByRole("dialog").textContent()).toMatch(
      new RegExp(`billing on ${hostname()}.*only once the other readers`),
    );
    await page.goto(`${site.address()}#/coordination/sessions`);
    const row = page.getByRole("row", { name: "billing" });
    const [id, revoke] = [row.locator("td").first(), row.getByRole("button", { name: "Revoke…" })];
    expect((await id.boundingBox()).height).toBeLessThan(30);
    const { x, width } = await revoke.boundingBox();
    expect([x + width < 390, await violations(page)]).toEqual([true, []]);
    await revoke.click();
    expect(await page.getByRole("dialog").textContent()).toContain("registers its service instances again");
  });
});

describe.runIf(program !== undefined)("the list of sessions", () => {
  const site = openConsole(1);

  it("goes back a page when the last one becomes empty", async () => {
    await site.quorate.close();
    await using client = await site.cluster.connect({ session: false });
    await times(101, () => client.grantLease(600_000));
    const page = await site.browser.open(`${site.address()}#/coordination/sessions`);
    await page.getByRole("button", { name: "Next page" }).click();
    const ids = page.locator("tbody td:first-child");
    await eventually(async () => (await ids.count()) === 1, "the second page");
    await client.revokeLease(Number(await ids.textContent()));
    await eventually(async () => (await ids.count()) === 100, "the first page");
  });
});
