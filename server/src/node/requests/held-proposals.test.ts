import { expect, it } from "vitest";
import { nodeBounds } from "../bounds.ts";
import { HeldProposals } from "./held-proposals.ts";

function leader() {
  const progress = { isLeader: true, applicableIndex: 100, appliedIndex: 0 };
  const held = new HeldProposals(progress);
  const proposed: string[] = [];
  return {
    progress,
    held,
    proposed,
    add: (name: string, bytes = 1) => held.add(bytes, () => proposed.push(name)),
  };
}

it("a forwarded proposal waits only for the backlog that existed when it arrived", () => {
  const { progress, held, proposed, add } = leader();
  add("a");
  progress.applicableIndex = 200;
  add("b");
  expect(proposed).toEqual([]);
  progress.appliedIndex = 100;
  held.release();
  expect(proposed).toEqual(["a"]);
  progress.appliedIndex = 200;
  add("c");
  expect(proposed).toEqual(["a", "b", "c"]);
});

it("held proposals are limited in bytes, and released when leadership is lost", () => {
  const { progress, held, proposed, add } = leader();
  add("a", nodeBounds.uncommittedBytesMax);
  add("b");
  expect(proposed).toEqual(["a"]);
  progress.isLeader = false;
  held.release();
  expect(proposed).toEqual(["a", "b"]);
});
