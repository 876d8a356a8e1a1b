import { expect, it } from "vitest";
import { fakeCluster } from "../../../test-support/fake-cluster.js";
import { steadyClock } from "../../../test-support/steady-clock.js";
import { nameOfSegment, segmentOfName } from "./web-lock-names.js";

steadyClock();

const { startNode, open } = fakeCluster();

it("a request that finds the lock unavailable writes nothing, so it cannot make another one fail", async () => {
  const node = await startNode();
  const locks = (await open(node)).lockManager("/l");
  const attempt = (mode) => locks.request("a", { mode, ifAvailable: true }, (lock) => lock?.mode);
  const modes = locks.request("a", { mode: "shared" }, () =>
    Promise.all(["exclusive", "shared"].map(attempt)),
  );
  expect(await modes).toEqual([undefined, "shared"]);
});

it("every name has a path segment of its own", () => {
  const parts = ["", ".", "%", "/", "2F", "u", "D800", "\uD800", "\uDC00", "\0"];
  const names = parts.flatMap((a) => parts.flatMap((b) => parts.map((c) => a + b + c)));
  const segments = names.map(segmentOfName);
  expect(segments.filter((segment) => /^\.{0,2}$|[/\p{Cc}\p{Cs}]/u.test(segment))).toEqual([]);
  expect(segments.map(nameOfSegment)).toEqual(names);
});
