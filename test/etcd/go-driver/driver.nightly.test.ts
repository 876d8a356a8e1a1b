import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { goEnvironment, hasGoClient } from "../ecosystem/clients/clients.ts";
import { driveQuorate, GO_SOURCES } from "./driver.ts";

describe.runIf(hasGoClient())("the driver on etcd's Go client", () => {
  it("calls every public function of the concurrency package", () => {
    const args = ["doc", "-all", "go.etcd.io/etcd/clientv3/concurrency"];
    const manual = execFileSync("go", args, { env: goEnvironment(), encoding: "utf8" });
    const names = [...manual.matchAll(/^func (?:\(.*?\) )?(\w+)/gm)].map(([, name]) => name);
    const sources = readdirSync(GO_SOURCES)
      .map((file) => readFileSync(join(GO_SOURCES, file), "utf8"))
      .join();
    expect(names).toContain("ResumeElection");
    expect(names.filter((name) => !sources.includes(`.${name}(`))).toEqual([]);
  });

  it("finds no violation during kills, pauses and partitions", async () => {
    expect((await driveQuorate({ seed: 1, durationMs: 60_000 }, true)).violations()).toEqual([]);
  });
});
