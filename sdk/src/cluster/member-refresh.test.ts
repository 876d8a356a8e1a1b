import { expect, it } from "vitest";
import { bounds } from "../bounds.ts";
import { MemberRefresh } from "./member-refresh.ts";

it("refreshes the members from the node that responded, one request at a time and once per interval", async () => {
  const asked: string[] = [];
  let answer: (() => void) | undefined;
  const refresh = new MemberRefresh((endpoint) => {
    asked.push(endpoint);
    return new Promise<void>((_, reject) => {
      answer = () => reject(new Error("gone"));
    });
  });
  refresh.served("a:1", 0);
  refresh.served("b:1", 2 * bounds.membersRefreshMs);
  expect(asked).toEqual(["a:1"]);
  answer?.();
  await new Promise((resolve) => setImmediate(resolve));
  refresh.served("b:1", bounds.membersRefreshMs - 1);
  expect(asked).toEqual(["a:1"]);
  refresh.served("b:1", bounds.membersRefreshMs);
  expect(asked).toEqual(["a:1", "b:1"]);
});

it("postpones the refresh after the application lists the members", () => {
  const asked: string[] = [];
  const refresh = new MemberRefresh(async (endpoint) => asked.push(endpoint));
  refresh.learned(100);
  refresh.served("a:1", 99 + bounds.membersRefreshMs);
  expect(asked).toEqual([]);
  refresh.served("a:1", 100 + bounds.membersRefreshMs);
  expect(asked).toEqual(["a:1"]);
});
