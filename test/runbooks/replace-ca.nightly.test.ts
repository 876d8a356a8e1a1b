import { expect, it } from "vitest";
import { daysAgo } from "./earlier-clock.ts";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

const page = new Page("replace-ca");
const names = ["n1", "n2", "n3"];

/** Restarts the nodes with certificates from CAs that have this many days left. */
async function ageAuthorities(machines: Machines, daysLeft: number): Promise<void> {
  await Promise.all(names.map((name) => machines.machine(name).end("SIGTERM")));
  await machines.type(
    "admin",
    `${daysAgo(100 - daysLeft)} quorate cert init --dir cluster/admin --force --days 100`,
  );
  await machines.type("admin", "quorate init --update");
  await machines.type("admin", "for i in 1 2 3; do scp cluster/n$i/*.pem root@10.0.0.$i:/etc/quorate/; done");
  for (const name of names) machines.machine(name).start();
}

it("the CAs are replaced while a lock is held, and new connections work after every step", async () => {
  await using machines = await Machines.start();
  await ageAuthorities(machines, 10);
  await machines.expectSymptoms(page);
  const old = machines.read("cluster/admin/ca.crt");
  let trusted = old;
  const tls = () => ({ ca: trusted });
  await using client = await machines.connect({ session: true, sessionTtlMs: 60_000, tls });
  const lock = await client.lock("/locks/held", { timeoutMs: 30_000 });
  for (const step of ["Create", "Trust both", "Switch", "Trust only the new CAs"]) {
    await machines.follow(page, step);
    if (step === "Trust both") trusted = machines.read("both-cas.crt");
    // A restarted node must be accepted by its peers, and by a client that connects anew.
    await machines.type("n3", "systemctl restart quorate");
    await using fresh = await machines.connect({ followLeader: false, tls }, ["n3"]);
    await fresh.put("/step", step, { timeoutMs: 30_000 });
  }
  await client.put("/fenced", "value", { fence: lock });
  await machines.expectHealthy();
  for (const name of names) {
    expect(await machines.type(name, "cat /etc/quorate/client-ca.pem")).toBe(
      machines.read("cluster/admin/ca.crt"),
    );
  }
  await expect(
    machines.connect({ session: true, tls: { ca: old }, connectTimeoutMs: 2_000 }),
  ).rejects.toThrow();
});

it("expired CAs: connections fail until the CAs are replaced, which needs no restart", async () => {
  await using machines = await Machines.start();
  await ageAuthorities(machines, -10);
  const expired = new Page("expired-certificate");
  await machines.expectSymptoms(expired);
  const pids = names.map((name) => machines.machine(name).pid);
  expect((await machines.follow(expired, "Check"))[0]).toMatch(/client-ca\.pem until .*expired/);
  await machines.follow(page, "Create");
  await machines.follow(page, "Trust both", { "quorate status": "! quorate status" });
  for (const step of ["Switch", "Trust only the new CAs"]) await machines.follow(page, step);
  await machines.expectHealthy();
  expect(names.map((name) => machines.machine(name).pid)).toEqual(pids);
});
