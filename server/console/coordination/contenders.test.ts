import { expect, it } from "vitest";
import type { Entry } from "../api/messages.ts";
import { contendedIn } from "./contenders.ts";

const queued = (queue: string, revision: number, value = ""): Entry => ({
  path: `${queue}/${String(revision).padStart(16, "0")}`,
  value: btoa(value),
  createRevision: String(revision),
  leaseId: "7",
});
const states = (entries: readonly Entry[]): string[] =>
  contendedIn(entries).flatMap(({ key, contenders }) =>
    contenders.map(
      ({ entry, isHolding }) => `${key} ${entry.createRevision} ${isHolding ? "holds" : "waits"}`,
    ),
  );

it("lists a lock's holder and waiters, and ignores unrelated keys", () => {
  const data = { ...queued("/l", 9), createRevision: "12" };
  expect(states([queued("/l", 5), queued("/l", 3), data, { path: "/l/x", leaseId: "7" }])).toEqual([
    "/l 3 holds",
    "/l 5 waits",
  ]);
});

it("shows a release request and its reason on the holder", () => {
  const holder = queued("/l", 3);
  const request = { path: `${holder.path}/release`, value: btoa("a backup is due"), createRevision: "9" };
  const [lock] = contendedIn([holder, queued("/l", 5), request]);
  expect(lock?.contenders.map((each) => each.request?.why)).toEqual(["a backup is due", undefined]);
});

it("names an anonymous contender by its session, and parses the time in a `quorate lock` note", () => {
  const said = "ann@host (process 7) since 2030-01-01T00:00:00.000Z";
  expect(contendedIn([queued("/l/read", 3, said), queued("/l/write", 5)])[0]?.contenders).toMatchObject([
    { name: "ann@host (process 7)", cameMs: Date.UTC(2030, 0), mode: "read" },
    { name: "session 7", cameMs: undefined, mode: "write" },
  ]);
});

it("counts readers ahead of the first writer, and all permit owners, as holders", () => {
  expect(
    states([queued("/rw/read", 1), queued("/rw/read", 2), queued("/rw/write", 3), queued("/rw/read", 4)]),
  ).toEqual(["/rw 1 holds", "/rw 2 holds", "/rw 3 waits", "/rw 4 waits"]);
  expect(states([queued("/s/held", 1), queued("/s/held", 2), queued("/s/turn", 3)])).toEqual([
    "/s 1 holds",
    "/s 2 holds",
    "/s 3 waits",
  ]);
});

it("does not mistake message claims or service instances for locks", () => {
  const claim = queued("/q/messages/ready-9/0000000000000004/claim", 6);
  const instance = {
    path: "/services/web/a",
    value: btoa('{"address":"h:1","weight":1,"status":"draining"}'),
  };
  expect(states([claim, instance])).toEqual([]);
});
