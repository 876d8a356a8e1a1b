import type { Locator } from "playwright-core";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { openConsole, program } from "./open-console.ts";
import { violations } from "./violations.ts";

/** Runs an action of a member's card, and repeats it while the cluster rejects it. */
async function confirmUntilAccepted(card: Locator, name: string): Promise<void> {
  const dialog = card.page().getByRole("dialog");
  await eventually(async () => {
    await card.getByRole("button", { name }).click();
    await dialog.getByRole("button", { name }).click();
    await Promise.race([dialog.waitFor({ state: "detached" }), dialog.getByRole("alert").waitFor()]);
    const isDone = (await dialog.count()) === 0;
    if (!isDone) await card.page().keyboard.press("Escape");
    return isDone;
  }, `"${name}" to be accepted`);
}

describe.runIf(program !== undefined)("the cluster page", () => {
  const site = openConsole(3, { defaultTimeouts: true });

  it("the cluster page keeps updating without a reload when the leader is killed", async () => {
    const leader = await site.cluster.waitForLeader();
    const node = (leader + 1) % 3;
    const page = await site.browser.open(`${site.address(node)}#/cluster`);
    await page.getByText(`Leader: n${leader + 1}`).waitFor();
    await site.cluster.kill(leader);
    await page
      .locator(".member", { hasText: `n${leader + 1}` })
      .getByText("unreachable")
      .waitFor();
    const next = await site.cluster.waitForLeader(leader);
    await page.getByText(`Leader: n${next + 1}`).waitFor();
    await page.locator(".member.leader").getByRole("button", { name: "Remove…" }).click();
    await page.getByText("Quorum: 2. Reachable: 1.").waitFor();
    await page.getByText("The cluster would lose its quorum.").waitFor();
    await page.keyboard.press("Escape");
    site.cluster.launch(leader);
    await page.locator(".member.unreachable").waitFor({ state: "detached" });
  });

  it("the cluster page links to the other nodes, and shows one error when its own node is down", async () => {
    const page = await site.browser.open(`${site.address()}#/cluster`);
    await page.getByText("n3").first().waitFor();
    await site.cluster.kill(0);
    const banner = page.getByRole("status").filter({ hasText: "this node is not responding" });
    await banner.getByRole("link", { name: "n3" }).waitFor();
    expect(await banner.getByRole("link").allTextContents()).toEqual(["n2", "n3"]);
    expect(await page.getByText("this node is not responding").count()).toBe(1);
    await page.getByText("Leader unknown").waitFor();
    expect(await page.locator(".member .badge").allTextContents()).toEqual(["unknown", "unknown", "unknown"]);
    expect(await violations(page)).toEqual([]);
    site.cluster.launch(0);
    await banner.waitFor({ state: "detached" });
  });

  it("the cluster page transfers leadership, and adds, promotes and removes a member", async () => {
    const page = await site.browser.open(`${site.address()}#/cluster`);
    const leader = await site.cluster.waitForLeader();
    const next = (leader + 1) % 3;
    const member = (name: string) => page.locator(".member", { hasText: name });
    await member(`n${next + 1}`)
      .getByRole("button", { name: "Transfer leadership…" })
      .click();
    await page.getByRole("button", { name: "Transfer", exact: true }).click();
    await page.getByText(`Leader: n${next + 1}`).waitFor();
    const index = await site.cluster.newNode();
    await page.getByRole("button", { name: "Add member…" }).click();
    await page.getByLabel("Name").fill("n4");
    await page.getByLabel("Peer address").fill(site.cluster.peerAddress(index));
    await page.getByRole("button", { name: "Add", exact: true }).click();
    await member("n4").getByText("has not finished joining").waitFor();
    site.cluster.launch(index);
    await member("n4").getByText("learner").waitFor();
    await confirmUntilAccepted(member("n4"), "Promote");
    await member("n4").getByText("follower").waitFor();
    await member("n4").getByRole("button", { name: "Remove…" }).click();
    await page.getByText("Remaining voters: 3").waitFor();
    await page.getByRole("button", { name: "Remove permanently" }).click();
    await member("n4").waitFor({ state: "detached" });
  });

  it("replaces an unreachable member with a learner that has a new ID", async () => {
    const page = await site.browser.open(`${site.address()}#/cluster`);
    await using quorate = await site.cluster.connectTo(0, { session: false });
    const listed = async () => (await quorate.members()).find(({ name }) => name === "n3");
    const before = await listed();
    const card = page.locator(".member", { hasText: "n3" });
    await card.getByText(/^(?:leader|follower)$/).waitFor();
    expect(await card.getByRole("button", { name: "Replace…" }).count()).toBe(0);
    await site.cluster.shutDown(2);
    await confirmUntilAccepted(card, "Replace");
    await card.getByText("has not finished joining").waitFor();
    expect(await card.getByRole("button", { name: "Replace…" }).count()).toBe(0);
    const after = await listed();
    expect(after?.learner).toBe(true);
    expect(after?.memberId).not.toBe(before?.memberId);
  });
});
