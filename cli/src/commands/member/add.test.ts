import { expect, it } from "vitest";
import type { Member } from "#sdk";
import { joinEndpoints } from "./add.ts";

const member = (name: string, clientEndpoint: string): Member => {
  const rest = { memberId: "", learner: false, leader: false, format: 0, zone: "", leaderPriority: 50 };
  return { ...rest, name, clientEndpoint, peerAddress: `${name}:7401` };
};

it("gives a new member join addresses that it can reach", () => {
  const advertised = [member("a", "10.0.0.1:7400"), member("b", "")];
  expect(joinEndpoints(advertised, "10.0.0.4:7401")).toEqual(["10.0.0.1:7400"]);
  const containers = [member("q1", "127.0.0.1:7400"), member("q2", "127.0.0.1:7410")];
  expect(joinEndpoints(containers, "q4:7401")).toEqual(["q1:7400", "q2:7400"]);
  expect(joinEndpoints(containers, "127.0.0.1:7431")).toEqual(["127.0.0.1:7400", "127.0.0.1:7410"]);
});
