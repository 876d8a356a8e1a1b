import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { readOptions } from "../options/read-options.ts";
import { Checklist } from "./checklist.ts";
import { directoryProblem } from "./directory-problem.ts";

const defaults = await readOptions(["--name", "n1", "--initial-cluster", "n1=127.0.0.1:7401"], {});
const open = { host: "0.0.0.0", port: 1 };
const allOpen = { clientListen: open, etcdListen: open, peerListen: open, httpListen: open, backupDir: "b" };
const tls = { clientTlsCert: "c", peerTlsCert: "c", peerTlsCa: "c", httpTlsCert: "c" };

function checklistOf(options, isAuthOn = false, warn = vi.fn()) {
  return new Checklist({
    options: { ...defaults, insecure: true, ...options },
    logger: { warn },
    isAuthOn: () => isAuthOn,
    hasRoot: () => isAuthOn,
    presented: { certificateOf: () => undefined, peerAddress: () => "" },
    directoryProblem,
  });
}

it.each([
  ["loopback ports", {}, false, []],
  ["TLS and authentication", { ...allOpen, ...tls }, true, []],
  ["client certificates", { ...allOpen, ...tls, clientTlsCa: "c" }, false, []],
  ["no protection", allOpen, false, ["client port", "etcd port", "console", "peer port", "http port"]],
  ["no --insecure", { ...allOpen, ...tls, insecure: false }, false, ["authentication"]],
  ["only TLS", { ...allOpen, ...tls }, false, ["client port", "etcd port", "console"]],
  ["only authentication", allOpen, true, ["client port", "etcd port", "peer port", "http port"]],
  ["only the etcd port open", { etcdListen: open, backupDir: "" }, false, ["etcd port", "backups"]],
  [
    "backups among its data",
    { ...allOpen, ...tls, dataDir: "d/", backupDir: "d/b" },
    true,
    ["backup location"],
  ],
  ["backups next to its data", { ...allOpen, ...tls, dataDir: "d", backupDir: "d-b" }, true, []],
  ["backups among its data, on loopback", { dataDir: "d", backupDir: "d/b" }, false, []],
  ["an advertised wildcard", { clientAdvertise: "[::]:1" }, false, ["advertised endpoint"]],
])("lists what a node with %s lacks", (_, options, isAuthOn, checks) => {
  expect(checklistOf(options, isAuthOn).warnings.map(({ check }) => check)).toEqual(checks);
});

it("warns once about an unusable backup directory, checks it only until its repair, and creates nothing", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-checklist-"));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  const nextCheck = async () => {
    vi.runOnlyPendingTimers();
    while (vi.getTimerCount() === 0) await new Promise(setImmediate);
  };
  const warn = vi.fn();
  writeFileSync(join(folder, "volume"), "");
  const checklist = checklistOf({ backupDir: join(folder, "volume/backups") }, false, warn);
  checklist.start();
  await nextCheck();
  await nextCheck();
  expect(checklist.warnings).toMatchObject([{ check: "backup directory" }]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining("not a directory")]]);

  rmSync(join(folder, "volume"));
  vi.runOnlyPendingTimers();
  while (checklist.warnings.length > 0) await new Promise(setImmediate);
  expect(readdirSync(folder)).toEqual([]);
  expect(vi.getTimerCount()).toBe(0);
});

it("follows the modes of its secrets and the state of authentication with one timer", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let now = { readable: [], isAuthOn: true };
  const warn = vi.fn();
  const checklist = new Checklist({
    options: { ...defaults, ...tls, rootTokenFile: "token" },
    logger: { warn },
    isAuthOn: () => now.isAuthOn,
    hasRoot: () => true,
    presented: { certificateOf: () => undefined, peerAddress: () => "" },
    readableSecrets: async () => now.readable,
  });
  checklist.start();
  for (const change of [{ readable: ["token"] }, { isAuthOn: false }]) {
    now = { ...now, ...change };
    await vi.advanceTimersByTimeAsync(5_000);
  }
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringContaining("readable by every user"),
    expect.stringContaining("an administrator has turned it off"),
  ]);
  expect(vi.getTimerCount()).toBe(1);
  checklist.stop();
  expect(vi.getTimerCount()).toBe(0);
});
