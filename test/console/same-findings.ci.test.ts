// The console and the command line must tell each user the same about one store.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { JobFailed, op } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { openBrowser, program } from "./open-console.ts";
import { securedCluster } from "./secured-cluster.ts";
import { violations } from "./violations.ts";

const site = securedCluster();
const LONG = "x".repeat(400);
/** Each has the keys of every recipe. The names lie on both sides of the boundaries of the rules. */
const owners = [
  "/other",
  "/team",
  "/team-a",
  "/team-a/private",
  "/team-a/public",
  "/team-b",
  `/team-${"long".repeat(30)}`,
];
const read = ["read", "watch"];
const users = {
  root: { sees: () => true },
  subtree: {
    rules: [{ rights: read, path: "/team-a", recursive: true }],
    sees: (path) => `${path}/`.startsWith("/team-a/"),
  },
  directory: {
    rules: [{ rights: read, path: "prefix:/team-a/" }],
    sees: (path) => `${path}/`.startsWith("/team-a/"),
  },
  prefix: { rules: [{ rights: read, path: "prefix:/team-" }], sees: (path) => path.startsWith("/team-") },
  denied: {
    rules: [
      { rights: read, path: "/", recursive: true },
      { rights: ["list"], path: "/team-a/private", recursive: true, deny: true },
    ],
    sees: (path) => path !== "/team-a/private",
  },
};
const tokens = {};
const stop = new AbortController();
const running = [];

beforeAll(async () => {
  const { root } = site;
  const { signal } = stop;
  for (const owner of owners) {
    const queue = root.queue(`${owner}/mail`, { attemptsMax: 1 });
    await queue.send("a");
    await (await queue.receive()).retry({ reason: LONG });
    await root.lock(`${owner}/lock`);
    await root.register(`${owner}/service`, "10.0.0.7:8080");
    await (await root.config(`${owner}/config`, { limits: v.any() })).publish({ limits: 1 });
    const fail = () => Promise.reject(new JobFailed(LONG));
    running.push(root.everyCron(`${owner}/job`, "0 0 1 1 *", fail, { signal, onFailure() {} }));
    const env = { QUORATE_TOKEN: site.rootToken };
    const runOnce = async () =>
      (await cli(["cron", "run", `${owner}/job`], { endpoints: site.cluster.endpoints, env })).stderr;
    await eventually(async () => (await runOnce()).includes("failed"), "the job to fail");
  }
  // More than a page of keys on both sides of a denied subtree.
  for (let batch = 0; batch < 24; batch++) {
    const directory = ["/team-a/data", "/team-a/rest"][batch % 2];
    await root.txn({
      then: Array.from({ length: 100 }, (_, at) => op.put(`${directory}/${batch}-${at}`, "")),
    });
  }
  for (const [name, { rules }] of Object.entries(users)) {
    if (rules !== undefined)
      await root.auth.setRole(name, { rules }).then(() => root.auth.setUser(name, [name]));
    tokens[name] = (await root.auth.createToken(name)).secret;
  }
});

afterAll(async () => {
  stop.abort();
  await Promise.all(running);
});

it.each(["who -r", "cron ls", "service ls -r"])("%s says what the user may not read", async (command) => {
  const as = { endpoints: site.cluster.endpoints, env: { QUORATE_TOKEN: tokens.subtree } };
  const run = (path) => cli([...command.split(" "), path, "-o", "json"], as);
  expect(await run("/other")).toMatchObject({ code: 8 });
  expect(JSON.parse((await run("/")).stdout)).toMatchObject({ partial: true });
  expect(JSON.parse((await run("/team-a")).stdout)).not.toHaveProperty("partial");
});

describe.runIf(program !== undefined)("the console", () => {
  const browser = openBrowser();

  async function signedIn(name, options = {}) {
    const page = await browser.open(`http://127.0.0.1:${site.cluster.node(0).httpPort}/`, options);
    await page.getByRole("button", { name: "Token" }).click();
    await page.getByLabel("Token").last().fill(tokens[name]);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("link", { name: "Keys" }).waitFor();
    return page;
  }
  const go = (page, place) => page.evaluate((hash) => location.assign(hash), `#/${place}`);

  it.each(Object.keys(users))(
    "shows the user %s the findings and lists of the command line",
    async (name) => {
      const as = { endpoints: site.cluster.endpoints, env: { QUORATE_TOKEN: tokens[name] } };
      const json = async (...args) => JSON.parse((await cli([...args, "-o", "json"], as)).stdout);
      const expected = (leaf) =>
        owners
          .filter(users[name].sees)
          .map((owner) => `${owner}/${leaf}`)
          .sort();
      const page = await signedIn(name);
      const shownBy = async (leaf) => {
        await page.getByText(expected(leaf)[0], { exact: true }).first().waitFor();
        const words = (await page.locator("#content").innerText()).split(/\s+/);
        expect(words.join(" ")).not.toContain("may be incomplete");
        return [...new Set(words.filter((word) => word.startsWith("/") && word.endsWith(`/${leaf}`)))].sort();
      };

      const ofStore = /^(?:the job|the queue|only some|the role)/;
      const problems = (await json("doctor")).findings
        .map(({ problem }) => problem)
        .filter((each) => ofStore.test(each));
      expect(problems).toHaveLength(2 * expected("job").length);
      await page.getByText("dead letter").first().waitFor();
      const shown = await page.locator(".findings li p:first-child").allInnerTexts();
      expect(shown.filter((each) => ofStore.test(each))).toEqual(problems);

      const lists = [
        ["jobs", "job", (await json("cron", "ls")).jobs.map(({ key }) => key)],
        [
          "locks",
          "lock",
          (await json("who")).contenders.map(({ key }) => key).filter((key) => key.endsWith("/lock")),
        ],
        ["services", "service", (await json("service", "ls")).instances.map(({ service }) => service)],
        ["queues", "mail", problems.flatMap((problem) => /^the queue (\S+)/.exec(problem)?.[1] ?? [])],
        ["configurations", "config", expected("config")],
      ];
      for (const [tab, leaf, ofCommand] of lists) {
        await go(page, `coordination/${tab}`);
        expect([tab, ofCommand.sort(), await shownBy(leaf)]).toEqual([tab, expected(leaf), expected(leaf)]);
        const offered = await page.getByRole("button", { name: /Force release|Run now/ }).count();
        expect(offered > 0).toBe(name === "root" && ["jobs", "locks"].includes(tab));
      }
    },
  );

  it.each([390, 1_280])("cuts off no long path or error at %i px", async (width) => {
    const page = await signedIn("root", { viewport: { width, height: 800 } });
    const long = owners.at(-1);
    const lists = ["locks", "services", "configurations", "jobs"].map((tab) => [`coordination/${tab}`, long]);
    const places = [
      ["cluster", "dead letter"],
      ...lists,
      ["coordination/sessions", "root"],
      ["coordination/work", "There are no"],
      ["coordination/queues", LONG],
      [`keys${long}/job`, "Mod revision"],
      ...["users", "roles", "tokens", "audit"].map((tab) => [
        `security/${tab}`,
        tab === "roles" ? "subtree" : "root",
      ]),
    ];
    for (const [place, text] of places) {
      await go(page, place);
      await page.reload();
      await page
        .locator("#content .page, #content .key")
        .getByText(text)
        .filter({ visible: true })
        .first()
        .waitFor();
      const beyond = await page.evaluate(() =>
        [...document.querySelectorAll("#content *")]
          .filter((each) => !each.parentElement.closest(".tabs, [role=tree]"))
          .filter(
            (each) =>
              each.getBoundingClientRect().right >
              (each.parentElement.closest(".scroll")?.getBoundingClientRect().right ?? innerWidth) + 1,
          )
          .map((each) => each.outerHTML.slice(0, 80)),
      );
      if (process.env.SCREENSHOTS) {
        mkdirSync(process.env.SCREENSHOTS, { recursive: true });
        await page.screenshot({
          path: join(process.env.SCREENSHOTS, `${width}-${place.slice(0, 24).replaceAll("/", "-")}.png`),
        });
      }
      expect.soft([place, beyond.slice(0, 3)]).toEqual([place, []]);
    }
  });

  it("redrives and discards dead letters, runs a job, and names the application that changed a key", async () => {
    const page = await signedIn("root");
    const queue = site.root.queue("/a/mail", { attemptsMax: 1 });
    for (const text of ["ann", "ben", "eva"]) {
      await queue.send(text);
      await (await queue.receive()).retry({ reason: `no ${text}` });
    }
    await go(page, "coordination/queues");
    const confirm = (name) => page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
    await page.getByRole("row", { name: "no ben" }).getByRole("button", { name: "Redrive" }).click();
    expect(await violations(page)).toEqual([]);
    await confirm("Redrive");
    await page.getByText("Requeued 1 message.").waitFor();
    await page.getByRole("button", { name: "Discard all" }).click();
    await confirm("Discard");
    await page.getByText("Discarded 2 messages.").waitFor();
    expect(await queue.count()).toMatchObject({ ready: 1, dead: 0 });

    const runs = Promise.withResolvers();
    const job = site.root.everyCron("/a/job", "0 0 1 1 *", runs.resolve, { signal: stop.signal });
    running.push(job);
    await go(page, "coordination/jobs");
    await page.getByRole("row", { name: "/a/job" }).getByRole("button", { name: "Run now" }).click();
    await confirm("Run");
    await runs.promise;

    await using shop = await site.cluster.connect({
      token: site.rootToken,
      applicationName: "checkout",
    });
    await shop.put("/a/key", "1");
    await eventually(async () => (await shop.audit("/a/key")).records.length > 0, "the audit record");
    await go(page, "keys/a/key");
    await page.getByRole("button", { name: "History" }).click();
    await page.getByText("by root (checkout)").waitFor();
    await page.getByRole("link", { name: "Show the whole value" }).click();
    await page.getByRole("button", { name: "Value", pressed: true }).waitFor();
  });

  it("leaves the sign-in form once authentication is off", async () => {
    const page = await browser.open(`http://127.0.0.1:${site.cluster.node(0).httpPort}/`);
    await page.getByRole("button", { name: "Sign in" }).waitFor();
    await site.root.auth.disable();
    await page.getByRole("link", { name: "Keys" }).waitFor();
  });
});
