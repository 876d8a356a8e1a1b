import { once } from "node:events";
import { hostname } from "node:os";
import * as v from "valibot";
import { beforeAll, describe, expect, it } from "vitest";
import { JobFailed } from "#sdk";
import { eventually } from "../eventually.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

describe.runIf(program !== undefined)("the coordination page", () => {
  const site = openConsole(1);

  it("a release request from the console makes the holder pass the lock to a waiter", async () => {
    const holder = await site.quorate.lock("/locks/handover", { value: "nightly report" });
    await using other = await site.cluster.connect();
    const next = other.lock("/locks/handover", { value: "backup" });
    const page = await site.browser.open(`${site.address()}#/coordination/locks`);
    const card = page.locator(".lock", { hasText: "/locks/handover" });
    await card.getByText("1 waiting").waitFor();
    await card.getByRole("button", { name: "Request release…" }).click();
    await page.getByLabel("Reason").fill("the disk is needed");
    await page.getByRole("button", { name: "Send request", exact: true }).click();
    await eventually(() => holder.releaseRequested.aborted, "the request");
    expect(String(holder.releaseRequested.reason)).toContain("the disk is needed");
    await card.getByText("release requested by another client: the disk is needed").waitFor();
    await site.quorate.requestRelease("/locks/handover", { note: "x".repeat(200) });
    await card.getByText("xxx").waitFor();
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await page.evaluate<number>("document.documentElement.scrollWidth - innerWidth")).toBe(0);
    await holder.release();
    await card.getByText("no waiters").waitFor();
    await card.getByText(/acquired .* ago/).waitFor();
    expect(await card.getByRole("listitem").first().textContent()).toContain("backup");
    await (await next).release();
  });

  it("shows a detached lock, offers no release request, and removes it with its lease", async () => {
    const lock = await site.quorate.lockDetached("/locks/detached", 600_000);
    const page = await site.browser.open(`${site.address()}#/coordination/locks`);
    const card = page.locator(".lock", { hasText: "/locks/detached" });
    await card.getByText(/detached, expires in \d/).waitFor();
    expect(await card.textContent()).not.toMatch(/Request release|session/);
    await card.getByRole("button", { name: "Force release…" }).click();
    await page.getByRole("button", { name: "Force release", exact: true }).click();
    await eventually(
      async () => (await site.quorate.leaseStatus(lock.lease)) === undefined,
      "the revocation",
    );
  });

  it("shows fifty lock waiters in order, at any screen size", async () => {
    await using other = await site.cluster.connect();
    await using _first = await other.lock("/locks/crowded", { value: "first" });
    const end = new AbortController();
    const waiting = Array.from({ length: 50 }, (_, at) =>
      site.quorate
        .lock("/locks/crowded", { value: `worker ${at}`, signal: end.signal })
        .catch(() => undefined),
    );
    for (const width of [1280, 390]) {
      const page = await site.browser.open(`${site.address()}#/coordination/locks`, {
        viewport: { width, height: 800 },
      });
      const card = page.locator(".lock", { hasText: "/locks/crowded" });
      await card.getByText("50 waiting").waitFor();
      const names = await card.locator(".queue .name").allTextContents();
      expect(names).toEqual(Array.from({ length: 50 }, (_, at) => `worker ${at}`));
      const spare = await page.evaluate<number>("document.documentElement.scrollWidth - innerWidth");
      expect([spare, await violations(page)]).toEqual([0, []]);
    }
    end.abort();
    await Promise.all(waiting);
  });

  it("lists the first few locks that a waiting client holds, without duplicates, within a phone's width", async () => {
    await using _first = await site.quorate.lock("/wanted");
    const other = await site.cluster.connect();
    const long = `/held/${"long".repeat(30)}`;
    for (const key of ["/held/a", "/held/a", long, "/held/m", "/held/n"]) await other.readLock(key);
    const waiting = other.lock("/wanted").catch(() => undefined);
    const viewport = { width: 390, height: 800 };
    const page = await site.browser.open(`${site.address()}#/coordination/locks`, { viewport });
    await page.getByText("1 waiting").waitFor();
    const held = await page.locator(".queue p").allTextContents();
    expect(held).toEqual(["holds /held/a", `holds ${long}`, "holds /held/m", "and 1 more"]);
    expect(await page.evaluate<number>("document.documentElement.scrollWidth - innerWidth")).toBe(0);
    await page.goto(`${site.address()}#/coordination/sessions`);
    const end = await page.getByRole("button", { name: "Revoke…" }).first().boundingBox();
    expect((end?.x ?? 390) + (end?.width ?? 0)).toBeLessThan(376);
    await other.close();
    await waiting;
  });

  it("lists a job with its schedule, its next run, and why its last run failed", async () => {
    await using client = await site.cluster.connect();
    await client.put("/jobs/yearly", "2020-01-01T00:00:00.000Z");
    const work = () => Promise.reject(new JobFailed("<b>no paper</b>"));
    client.everyCron("/jobs/yearly", "0 0 1 1 *", work, { onFailure() {} }).catch(() => undefined);
    await eventually(
      async () => (await client.get("/jobs/yearly/job-record"))?.text().includes("no paper") === true,
    );
    const viewport = { width: 390, height: 800 };
    const page = await site.browser.open(`${site.address()}#/coordination/jobs`, { viewport });
    await page.getByText("<b>no paper</b>").waitFor();
    const row = await page.getByRole("row", { name: "/jobs/yearly" }).textContent();
    for (const text of ["0 0 1 1 *", "failed", `${new Date().getUTCFullYear() + 1}-01-01`, hostname()])
      expect(row).toContain(text);
    const spare = await page.evaluate<number>("document.documentElement.scrollWidth - innerWidth");
    expect([spare, await violations(page)]).toEqual([0, []]);
  });

  it("filters locks by name, path and holder", async () => {
    const locks = await Promise.all(
      Array.from({ length: 9 }, (_, number) =>
        site.quorate.lock(`/found/${number}/lock`, { value: `holder ${number}` }),
      ),
    );
    const page = await site.browser.open(`${site.address()}#/coordination/locks`);
    for (const text of ["3/LOCK", "/found/3", "holder 3"]) {
      await page.getByRole("searchbox").fill("");
      await page.getByText("/found/4/lock").waitFor();
      await page.getByRole("searchbox").fill(text);
      await page.getByText("/found/4/lock").waitFor({ state: "detached" });
      await page.getByText("/found/3/lock").waitFor();
    }
    await Promise.all(locks.map((lock) => lock.release()));
  });

  it("shows and filters by the client process of every holder, waiter, worker and session", async () => {
    await using billing = await site.cluster.connect({ applicationName: "billing" });
    await using hidden = await site.cluster.connect({ applicationName: "hidden", sendClientInfo: false });
    await billing.lock("/who/lock");
    await hidden.lock("/who/anonymous");
    const waiting = billing.lock("/who/anonymous");
    const work = (signal: AbortSignal) => once(signal, "abort");
    await using _worker = await billing.partitions("/who/work", 1, work);
    const page = await site.browser.open(site.address());
    const client = `billing on ${hostname()} (PID ${process.pid})`;
    for (const [tab, count] of [
      ["locks", 2],
      ["sessions", 1],
      ["work", 1],
    ] as const) {
      await page.goto(`${site.address()}#/coordination/${tab}`);
      await page.getByRole("searchbox").fill("hidden");
      await page.getByText("Nothing matches the filter").waitFor();
      await page.getByRole("searchbox").fill("BILLING");
      await page
        .getByText(client)
        .nth(count - 1)
        .waitFor();
      expect(await violations(page)).toEqual([]);
    }
    await hidden.close();
    await waiting;
  });

  it("lists every instance that discovery returns, and why one is unhealthy", async () => {
    const check = () => Promise.reject(new Error("the database is down"));
    await using _failing = await site.quorate.register("/apis/shop", "node:80", { check });
    await site.quorate.put("/apis/shop/plain", "python:80", { lease: "session" });
    await site.quorate.put("/apis/shop/static", "legacy");
    await site.quorate.put("/unrecognized/a", "by-name");
    await using service = await site.quorate.discover("/apis/shop");
    const page = await site.browser.open(`${site.address()}#/coordination/services`);
    await page.getByText("the check failed").waitFor();
    const shown = await page.locator(".instances .name").allTextContents();
    expect(shown).toEqual(service.instances.map(({ address }) => address));
    expect([shown.length, await violations(page)]).toEqual([3, []]);
    await page.getByRole("searchbox").fill("/unrecognized/");
    await page.getByText("by-name").waitFor();
    expect(await page.getByText("python:80").count()).toBe(0);
  });

  it("force-releases a lock only from the holder that the dialog named", async () => {
    const holder = await site.quorate.lock("/locks/changing", { value: "first" });
    await using other = await site.cluster.connect();
    const next = other.lock("/locks/changing", { value: "second" });
    const page = await site.browser.open(`${site.address()}#/coordination/locks`);
    const card = page.locator(".lock", { hasText: "/locks/changing" });
    await card.getByText("1 waiting").waitFor();
    await card.getByRole("button", { name: "Force release…" }).click();
    await holder.release();
    const lock = await next;
    await page.getByRole("button", { name: "Force release", exact: true }).click();
    await page.getByText("has already released the lock").waitFor();
    expect(lock.signal.aborted).toBe(false);
    await lock.release();
  });

  it("ending a session in the console notifies its client", async () => {
    const other = await site.cluster.connect({ reopenSession: false });
    await using lock = await other.lock("/locks/ended", { value: "x" });
    const page = await site.browser.open(`${site.address()}#/coordination/sessions`);
    const row = page.getByRole("row").filter({ has: page.locator('a[href*="ended"]') });
    await row.getByRole("button", { name: "Revoke…" }).click();
    expect(await page.getByRole("dialog").getByRole("link").allTextContents()).toEqual([lock.path]);
    await page.getByRole("button", { name: "Revoke", exact: true }).click();
    await eventually(() => lock.signal.aborted, "the end of the lock");
    await row.waitFor({ state: "detached" });
    await other.close();
  });
});

describe.runIf(program !== undefined)("the coordination page of a large store", () => {
  const site = openConsole(1);

  beforeAll(async () => {
    const { quorate } = site;
    // More keys, and more leased keys, than one search reads.
    const lease = (await quorate.grantLease(600_000)).id;
    for (let batch = 0; batch < 21; batch += 1) {
      const put = (at: number) => quorate.put(`/data/n${batch}-${at}`, "", { lease });
      await Promise.all(Array.from({ length: 10_000 }, (_, at) => put(at)));
    }
  }, 120_000);

  it("says that the search stopped, and finds each kind by its path", async () => {
    const { quorate } = site;
    await quorate.queue("/data/z/queues").send("hello");
    await (await quorate.config("/data/z/configurations", { a: v.any() })).publish({ a: 1 });
    await using _worker = await quorate.partitions("/data/z/work", 1, (signal) => once(signal, "abort"));
    await using _lock = await quorate.lock("/data/z/locks");
    for (const tab of ["queues", "configurations", "work", "locks"]) {
      const page = await site.browser.open(`${site.address()}#/coordination/${tab}`);
      await page.getByText("This list may be incomplete").waitFor();
      expect(await page.locator("main").textContent()).not.toMatch(/No |There are no|Nothing/);
      await page.getByLabel(/^Filter/).fill(`/data/z/${tab}`);
      await page.getByRole("link", { name: `/data/z/${tab}`, exact: true }).waitFor();
      // The filter would also match a sibling with a longer name, which neither search has reached.
      expect(await page.getByText("This list may be incomplete").count()).toBe(1);
    }
  });

  it("shows why the search of a typed path failed, until the path is corrected", async () => {
    const page = await site.browser.open(`${site.address()}#/coordination/queues`);
    await page.getByLabel(/^Filter/).fill("/wide/..");
    const error = page.getByRole("alert").filter({ hasText: "/wide/.." });
    await error.waitFor();
    await page.getByText("This list may be incomplete").waitFor();
    await page.getByLabel(/^Filter/).fill("/wide");
    await error.waitFor({ state: "detached" });
  });
});
