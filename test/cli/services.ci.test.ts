import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { CliProcess, cli } from "./cli-run.ts";

let cluster: LocalCluster;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  dir = mkdtempSync(join(tmpdir(), "quorate-services-"));
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

function start(...args: string[]): CliProcess {
  return new CliProcess(args, { endpoints: cluster.endpoints });
}

it("service register keeps an instance discoverable until the command is interrupted", async () => {
  const { endpoints } = cluster;
  const none = await cli(["service", "pick", "/services/orders"], { endpoints });
  expect(none).toEqual({ code: 1, stdout: "", stderr: "quorate: /services/orders: no instance is up\n" });

  await using watching = start("service", "watch", "/services/orders");
  const args = ["service", "register", "/services/orders", "10.0.0.7:8080", "--id", "a"];
  await using registered = start(...args, "--weight", "2", "--metadata", "zone=eu", "--metadata", "note=a=b");
  await registered.prints(/^\/services\/orders\/a\n$/);
  const picked = await cli(["service", "pick", "/services/orders"], { endpoints });
  expect(picked.stdout).toBe("10.0.0.7:8080\n");
  const listed = await cli(["service", "ls", "/services/orders"], { endpoints });
  expect(listed.stdout.replace(/on \S+ \(PID \d+\)/, "on HOST")).toBe(
    [
      "ID  ADDRESS        STATUS  WEIGHT  LOAD  METADATA          CLIENT",
      "a   10.0.0.7:8080  up           2     0  zone=eu note=a=b  quorate on HOST\n",
    ].join("\n"),
  );

  await watching.prints(/up/);
  registered.signal("SIGTERM");
  expect(await registered.end()).toEqual({ code: 0, stdout: "/services/orders/a\n", stderr: "" });
  await watching.prints(/gone/);
  watching.signal("SIGINT");
  const { code, stdout } = await watching.end();
  // The moment of draining is combined with the delete if both arrive during one print.
  expect([code, stdout.replace("draining\ta\t10.0.0.7:8080\n", "")]).toEqual([
    0,
    "up\ta\t10.0.0.7:8080\ngone\ta\t10.0.0.7:8080\n",
  ]);
});

it("service register reports when another instance with the same ID replaces it", async () => {
  const args = ["service", "register", "/services/mail", "10.0.0.7:25", "--id", "a"];
  await using first = start(...args);
  await first.prints(/\n/);
  await using second = start(...args);
  await second.prints(/\n/);
  const { code, stderr } = await first.end();
  expect([code, stderr]).toEqual([5, expect.stringContaining("/services/mail/a")]);
});

it("excludes an instance while its health check fails, and runs a command for each change", async () => {
  const health = join(dir, "healthy");
  writeFileSync(health, "");
  await using registered = start(
    ...["service", "register", "/services/web", "10.0.0.7:80", "--check", `[ -e ${health} ]`],
  );
  await registered.prints(/\n/);
  const script = 'grep -o \'"status":"[a-z]*"\' || echo none';
  await using watching = start("service", "watch", "/services/web", "--", "sh", "-c", script);
  await watching.prints(/"status":"up"/);
  rmSync(health);
  await eventually(() => /"status":"unhealthy"/.test(watching.stdout), "the check to fail");
  registered.signal("SIGINT");
  await watching.prints(/none/);
});

it("service register rejects a metadata entry without a name", async () => {
  const args = ["service", "register", "/services/web", "10.0.0.7:80", "--metadata", "eu"];
  const { code, stderr } = await cli(args, { endpoints: cluster.endpoints });
  expect([code, stderr]).toEqual([2, 'quorate: --metadata: "eu" is not NAME=TEXT\n']);
});
