import { expect, it } from "vitest";
import { parseCodeMap, parseProfile } from "./profile.ts";

const nameAt = parseCodeMap(`1000 20 JS:^put file:///app/client.js:3:1
0x2000 20 JS:*put file:///app/client.js:3:1
3000 20 JS:*old node:net:1:1
3000 10 JS:+new node:net:2:1
`);

const PROFILE = `events: Ir sysCount sysTime
ob=???
fn=0x0000000000001000
0x1004 10
cob=/lib/libc.so.6
cfn=write
calls=2 0x40
0x1008 7 2 1
fn=0x0000000000002000
0x2000 5
ob=/lib/libc.so.6
fn=write'2
0x40 7 2 1
fn=syscall
0x50 100 9
ob=/build/lockstep.node
fn=epoll_pwait
0x60 200
totals: 322 11 1
`;

it("counts a callee once, and leaves out the waits of the lockstep", () => {
  expect(parseProfile(PROFILE, nameAt)).toMatchObject({ instructions: 22, systemCalls: 2 });
});

it("adds up the tiers of a function, and keeps the names of native code", () => {
  expect(Object.fromEntries(parseProfile(PROFILE, nameAt).functions)).toEqual({
    "put client.js:3:1": { own: 15, callees: 7 },
    write: { own: 7, callees: 0 },
  });
});

it("names an address after the newest code that contains it", () => {
  expect([0x3000, 0x3020].map(nameAt)).toEqual(["new node:net:2:1", undefined]);
});

it("rejects a truncated profile instead of reporting a cheaper call", () => {
  expect(() => parseProfile(PROFILE.slice(0, 100), nameAt)).toThrow("incomplete");
});
