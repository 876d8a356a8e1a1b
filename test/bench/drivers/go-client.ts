import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../cli/cli-run.ts";
import { goEnvironment, hasGoClient } from "../../etcd/ecosystem/clients/clients.ts";
import type { Way } from "./driver.ts";

/** Generates load with etcd's Go client, against the leader's etcd port. */
export function goClient(scenario: string): Way {
  return {
    client: "etcd's Go client",
    command: ({ leader, byEtcd, size, dir, access }) => [
      compiledGo("etcd-load", dir, "etcd-slices"),
      byEtcd ?? leader,
      scenario,
      String(size),
      ...(access === undefined ? [] : [access.caFile, access.user, access.password]),
    ],
  };
}

/** Compiles a Go program of `test/bench/load` and its `shared` files into `dir`, and returns its path. */
export function compiledGo(name: string, dir: string, ...shared: string[]): string {
  const program = join(dir, name);
  if (existsSync(program)) return program;
  if (!hasGoClient())
    throw new Error("etcd's Go client is missing: apt-get install golang-go golang-etcd-server-dev");
  const sources = [name, ...shared].map((file) => join(root, `test/bench/load/${file}.go`));
  execFileSync("go", ["build", "-o", program, ...sources], { env: goEnvironment() });
  return program;
}
