import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

describe.runIf(program !== undefined)("the page of a node without a quorum", () => {
  const site = openConsole(3, { defaultTimeouts: true });

  it("without a quorum, the console loads and shows the missing members and what to do", async () => {
    await site.cluster.waitForLeader();
    await site.quorate.put("/app/db", "still readable");
    const [endpoint] = site.cluster.endpoints;
    const { revision } = await site.quorate.put("/app/other", "1");
    await eventually(
      async () => (await site.quorate.status(endpoint)).revision >= revision,
      "n1 to apply it",
    );
    await Promise.all([site.cluster.kill(1), site.cluster.kill(2)]);
    const page = await site.browser.open(`${site.address()}#/cluster`);
    await page.getByText("Start nodes until 2 of 3 voters are running").waitFor();
    expect(await page.locator(".member.unreachable h2").allTextContents()).toEqual(["n2", "n3"]);
    await page.getByRole("status").getByText("This node has no leader").waitFor();
    expect(await page.getByText("Try another node").count()).toBe(0);
    await page.getByRole("figure").getByText("no data").nth(1).waitFor();
    await page.getByRole("figure").getByText("p99 latency").waitFor();
    expect(await page.locator(".sparkline polyline").count()).toBe(0);
    await page.getByRole("link", { name: "Keys" }).click();
    for (const name of ["app", "db"]) await page.getByRole("treeitem", { name }).click();
    await page.getByText("still readable").waitFor();
    await page.getByText("Possibly stale").waitFor();
    expect(await violations(page)).toEqual([]);
    await expect(site.quorate.listNames("/app", { timeoutMs: 2_000 })).rejects.toThrow();
    await page.evaluate(() => location.assign("#/coordination/jobs"));
    await page.getByText("There are no").waitFor();
    site.cluster.launch(1);
    await page.getByText("Possibly stale").waitFor({ state: "detached" });
    await page.getByRole("status").waitFor({ state: "detached" });
  });

  it("without a quorum, users can still sign in, and only they see the diagnosis", async () => {
    const { token } = await site.quorate.auth.enable();
    const page = await site.browser.open(`${site.address()}#/cluster`);
    await page.getByRole("button", { name: "Token" }).click();
    await page.getByLabel("Token").last().fill(token);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.locator(".member").first().waitFor();
    await site.cluster.kill(1);
    await page.reload();
    await page.getByText("Start nodes until 2 of 3 voters are running").waitFor();
    expect(await page.locator(".person p").textContent()).toBe("root");
    const answers = await Promise.all(
      ["me", "survey", "Cluster/status", "Cluster/members", "KV/get"].map(async (name) => {
        const headers = { "content-type": "application/json", "x-quorate-console": "1" };
        const answer = await fetch(`${site.address()}console/api/${name}`, {
          method: "POST",
          headers,
          body: "{}",
        });
        return await answer.json();
      }),
    );
    expect(answers[0]).toEqual({ secured: true, signedIn: false });
    expect(answers.slice(1)).toMatchObject(
      Array.from({ length: 4 }, () => ({ error: { code: "NO_QUORUM" } })),
    );

    const late = await site.browser.open(`${site.address()}#/cluster`);
    const signIn = late.getByRole("button", { name: "Sign in" });
    await late.getByRole("button", { name: "Token" }).click();
    await late.getByLabel("Token").last().fill("unknown");
    await signIn.click();
    await late.getByText("the token is not valid").waitFor();
    await late.getByLabel("Token").last().fill(token);
    await signIn.click();
    await late.getByText("Start nodes until 2 of 3 voters are running").waitFor();
  });
});
