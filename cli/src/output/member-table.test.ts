import { expect, it } from "vitest";
import type { Member } from "#sdk";
import { memberJson, memberTable } from "./member-table.ts";

const voter: Member = {
  name: "n1",
  memberId: "0000000000000001",
  peerAddress: "10.0.0.1:7401",
  clientEndpoint: "10.0.0.1:7400",
  learner: false,
  leader: true,
  format: 1,
  zone: "",
  leaderPriority: 50,
};
const added: Member = {
  name: "n4",
  memberId: "000000000000000f",
  peerAddress: "10.0.0.4:7401",
  clientEndpoint: "",
  learner: true,
  leader: false,
  format: 0,
  zone: "",
  leaderPriority: 50,
};

it("marks the leader, voters, learners and members that never joined", () => {
  expect(memberTable([voter, { ...voter, name: "n2", leader: false }, added])).toEqual([
    "NAME  ID                ROLE     PEER ADDRESS   CLIENT ENDPOINT  FORMAT",
    "n1    0000000000000001  leader   10.0.0.1:7401  10.0.0.1:7400         1",
    "n2    0000000000000001  voter    10.0.0.1:7401  10.0.0.1:7400         1",
    "n4    000000000000000f  learner  10.0.0.4:7401  -                     -",
  ]);
});

it("shows the zone and priority columns only if a member sets them", () => {
  expect(memberTable([{ ...voter, zone: "east" }, added])).toEqual([
    "NAME  ID                ROLE     PEER ADDRESS   CLIENT ENDPOINT  FORMAT  ZONE  PRIORITY",
    "n1    0000000000000001  leader   10.0.0.1:7401  10.0.0.1:7400         1  east        50",
    "n4    000000000000000f  learner  10.0.0.4:7401  -                     -  -           50",
  ]);
  expect(memberTable([voter, { ...added, leaderPriority: 0 }])[2]).toMatch(/ - +0$/);
});

it("reports a member's role as a single word in JSON", () => {
  expect(memberJson(added)).toEqual({
    name: "n4",
    memberId: "000000000000000f",
    role: "learner",
    peerAddress: "10.0.0.4:7401",
    clientEndpoint: "",
    format: 0,
    zone: "",
    leaderPriority: 50,
  });
});
