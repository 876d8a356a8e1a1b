import { describe, expect, it } from "vitest";
import { openConsole, program } from "./open-console.js";

describe.runIf(program !== undefined)("the page of a node without a quorum", () => {
  const site = openConsole(3);

  it("opens, and says which members are missing and what to do", async () => {
    await site.cluster.waitForLeader();
    await Promise.all([site.cluster.kill(1), site.cluster.kill(2)]);
    const page = await site.browser.open(`${site.address()}#/cluster`);
    await page.getByText("Start nodes until 2 of 3 voters run").waitFor();
    expect(await page.locator(".member.unreachable h2").allTextContents()).toEqual(["n2", "n3"]);
    await page.getByRole("status").getByText("This node knows no leader").waitFor();
    site.cluster.launch(1);
    await page.getByRole("status").waitFor({ state: "detached" });
  });

  it("does so for who has signed in, and for no stranger", async () => {
    const { token } = await site.quorate.auth.enable();
    const page = await site.browser.open(`${site.address()}#/cluster`);
    await page.getByRole("button", { name: "Token" }).click();
    await page.getByLabel("Token").last().fill(token);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.locator(".member").first().waitFor();
    await site.cluster.kill(1);
    await page.reload();
    await page.getByText("Start nodes until 2 of 3 voters run").waitFor();
    expect(await page.locator(".person p").textContent()).toBe("root");
    const answers = await Promise.all(
      ["me", "survey", "Cluster/status", "Cluster/members"].map(async (name) => {
        const headers = { "content-type": "application/json", "x-quorate-console": "1" };
        const answer = await fetch(`${site.address()}console/api/${name}`, {
          method: "POST",
          headers,
          body: "{}",
        });
        return await answer.json();
      }),
    );
    expect(answers).toMatchObject(Array.from({ length: 4 }, () => ({ error: { code: "NO_QUORUM" } })));
  });
});
