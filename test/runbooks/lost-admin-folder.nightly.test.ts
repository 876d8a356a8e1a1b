import { expect, it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("a lost admin folder is rebuilt from the nodes, keeps a balancer's name, and can add a node", async () => {
  await using machines = await Machines.start();
  await machines.follow(new Page("security", "docs"), "Adding a name");
  await machines.follow(new Page("expired-certificate"), "Fix");
  await machines.type("admin", "rm -r cluster");
  const page = new Page("lost-admin-folder");
  await machines.expectSymptoms(page, "quorate init --update");
  await machines.follow(page, "Fix");
  for (const step of ["Create", "Trust both", "Switch", "Trust only the new CAs"]) {
    await machines.follow(new Page("replace-ca"), step);
  }
  await machines.follow(new Page("operations", "docs"), "Adding a node");
  await machines.install("n4");
  await machines.expectHealthy(["n1", "n2", "n3", "n4"]);
  for (const host of ["10.0.0.1", "10.0.0.4"]) {
    const get = `quorate get /kept --endpoints ${host}:7400 --tls-server-name quorate.example.com`;
    expect(await machines.type("admin", get)).toContain("value");
  }
});
