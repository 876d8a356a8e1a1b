import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Container } from "./container.ts";
import { ContainerEngine } from "./container-engine.ts";

/** A fake engine that logs its arguments. If a file `busy` exists, it removes the file and fails. */
const ENGINE = `#!/bin/sh
cd "$(dirname "$0")"
if rm busy 2>/dev/null; then echo "Error: no container is running" >&2; exit 125; fi
echo "$@" >>told
`;

let directory: string;
let waiting: ChildProcess;
let container: Container;
const told = (): string[] => readFileSync(join(directory, "told"), "utf8").trim().split("\n");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-container-"));
  const engine = join(directory, "engine");
  writeFileSync(engine, ENGINE);
  chmodSync(engine, 0o755);
  waiting = spawn("sleep", ["600"]);
  container = new Container(new ContainerEngine(`${engine} --remote`), "c1", {
    network: "peers",
    address: "198.18.0.10",
  });
});
afterEach(() => {
  waiting.kill("SIGKILL");
  rmSync(directory, { recursive: true });
});

test("a paused container is disconnected once it resumes, and reconnected when the last fault ends", async () => {
  await container.signal("SIGSTOP", waiting);
  await container.disconnect();
  await container.disconnect();
  expect(told()).toEqual(["--remote pause c1"]);
  await container.signal("SIGCONT", waiting);
  await container.connect();
  expect(told().slice(1)).toEqual(["--remote unpause c1", "--remote network disconnect peers c1"]);
  await container.connect();
  expect(told().slice(3)).toEqual(["--remote network connect --ip 198.18.0.10 peers c1"]);
});

test("a signal is retried for a starting container, and dropped for one that has exited", async () => {
  writeFileSync(join(directory, "busy"), "");
  await container.signal("SIGKILL", waiting);
  expect(told()).toEqual(["--remote kill --signal SIGKILL c1"]);
  waiting.kill("SIGKILL");
  await once(waiting, "exit");
  await container.signal("SIGTERM", waiting);
  expect(told()).toHaveLength(1);
});
