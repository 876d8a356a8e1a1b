import { expect, it } from "vitest";
import type { Entry } from "../api/messages.js";
import { contendedIn } from "./contenders.js";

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

it("tells who holds a lock and who waits, and takes no other data for it", () => {
  const data = { ...queued("/l", 9), createRevision: "12" };
  expect(states([queued("/l", 5), queued("/l", 3), data, { path: "/l/x", leaseId: "7" }])).toEqual([
    "/l 3 holds",
    "/l 5 waits",
  ]);
});

it("tells who was asked for the lock, and why", () => {
  const holder = queued("/l", 3);
  const request = { path: `${holder.path}/release`, value: btoa("a backup is due"), createRevision: "9" };
  const [lock] = contendedIn([holder, queued("/l", 5), request]);
  expect(lock?.contenders.map((each) => each.request?.why)).toEqual(["a backup is due", undefined]);
});

it("names who says nothing by its session, and takes the time out of what `quorate lock` says", () => {
  const said = "ann@host (process 7) since 2030-01-01T00:00:00.000Z";
  expect(contendedIn([queued("/l/read", 3, said), queued("/l/write", 5)])[0]?.contenders).toMatchObject([
    { name: "ann@host (process 7)", cameMs: Date.UTC(2030, 0), mode: "read" },
    { name: "session 7", cameMs: undefined, mode: "write" },
  ]);
});

it("lets readers in until a writer comes, and all who have a permit", () => {
  expect(
    states([queued("/rw/read", 1), queued("/rw/read", 2), queued("/rw/write", 3), queued("/rw/read", 4)]),
  ).toEqual(["/rw 1 holds", "/rw 2 holds", "/rw 3 waits", "/rw 4 waits"]);
  expect(states([queued("/s/held", 1), queued("/s/held", 2), queued("/s/turn", 3)])).toEqual([
    "/s 1 holds",
    "/s 2 holds",
    "/s 3 waits",
  ]);
});

it("takes neither received messages nor service instances for locks", () => {
  const claim = queued("/q/messages/ready-9/0000000000000004/claim", 6);
  const instance = {
    path: "/services/web/a",
    value: btoa('{"address":"h:1","weight":1,"status":"draining"}'),
  };
  expect(states([claim, instance])).toEqual([]);
});
