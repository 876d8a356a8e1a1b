import type { PeerCertificate } from "node:tls";
import { Metadata, status } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { NEWEST_LEVEL } from "#common/feature-levels";
import {
  type AdmissionState,
  checkHandshake,
  type Handshake,
  handshakeMetadata,
  type IncomingCall,
  identify,
  isDisownedRejection,
  isRemoval,
  recheckCertificate,
  type Timing,
  timingMismatch,
} from "./handshake.ts";

const admission: AdmissionState = {
  clusterId: 9,
  self: 1,
  timing: { heartbeatMs: 100, electionTimeoutMs: 1_000 },
  incarnation: "11",
  historyId: "ours",
  incarnationOf: () => undefined,
  scope: "",
  onForeignCaller: () => undefined,
  otherIncarnationOf: (id, incarnation) => (id === 2 && incarnation !== "aa" ? "aa" : undefined),
  recordStart: (_, { number }) => (number < 7 ? { number: 7, nonce: "77", before: [] } : undefined),
  isRemoved: (id) => id === 4,
  namesOf: (id) => (id === 2 ? ["n2", "h"] : undefined),
  knownLeader: 0,
  provisionalCallers: new Map(),
  waitReason: undefined,
};
const right: Handshake = {
  clusterId: 9,
  from: 2,
  to: 1,
  incarnation: "aa",
  address: "h:1",
  readdressed: false,
  lineage: { number: 7, nonce: "77", before: [] },
  timing: admission.timing,
  evidence: () => ({ historyId: "ours", incarnation: "11" }),
};

/** Builds an incoming call without TLS. */
const plainCall = (handshake: Handshake): IncomingCall => ({
  metadata: handshakeMetadata(handshake),
  getAuthContext: () => ({}),
});

const check = (changed: Partial<Handshake>, admitting: Partial<AdmissionState> = {}) =>
  checkHandshake(plainCall({ ...right, ...changed }), { ...admission, ...admitting });

it("the handshake admits a peer whose data directory ID matches the recorded one", () => {
  expect(check({})).toEqual({
    id: 2,
    isVerified: true,
    incarnation: "aa",
    address: "h:1",
    readdressed: false,
    lineage: right.lineage,
    timing: right.timing,
  });
  expect(check({ readdressed: true })).toMatchObject({ address: "h:1", readdressed: true });
});

it("detects a peer with different timing", () => {
  const said = (timing: Timing): Timing | undefined => {
    const caller = check({ timing });
    if ("code" in caller) throw new Error(caller.details);
    return timingMismatch(caller, admission);
  };
  expect(said({ ...admission.timing })).toBeUndefined();
  for (const other of [{ heartbeatMs: 50 }, { electionTimeoutMs: 3_000 }]) {
    expect(said({ ...admission.timing, ...other })).toEqual({ ...admission.timing, ...other });
  }
});

it("admits an unknown peer, which may have been added by an entry that this node lacks", () => {
  expect(check({ from: 3, incarnation: "0f" })).toMatchObject({ id: 3, incarnation: "0f", address: "h:1" });
});

it("refuses a member that came back with another data directory", () => {
  expect(check({ incarnation: "bb" })).toMatchObject({ code: status.FAILED_PRECONDITION });
});

const lineage = { number: 8, nonce: "88", before: [] };
const refused = (changed: Partial<Handshake>, admitting: Partial<AdmissionState> = {}): Error => {
  const refusal = check(changed, admitting);
  expect(refusal).toMatchObject({ code: status.FAILED_PRECONDITION });
  return Object.assign(new Error(), refusal);
};

it("accepts a member's latest process start, and permanently rejects an older one", () => {
  expect(check({ lineage })).toMatchObject({ id: 2, lineage });
  const older = { number: 6, nonce: "66", before: [] };
  const refusal = refused({ lineage: older });
  expect(refusal).toMatchObject({ details: expect.stringMatching(/\(start 7 .* the caller is start 6\)/) });
  expect(isDisownedRejection(refusal, { ...right, lineage: older })).toBe(true);
  // The rejection names one process start, so it does not apply after the peer restarts.
  expect(isDisownedRejection(refusal, { ...right, lineage })).toBe(false);
  expect(isDisownedRejection(refusal, right)).toBe(false);
  expect(isRemoval(refusal, right)).toBe(false);
});

it("tells a release that cannot read this node's log what to do, without stopping it for good", () => {
  const call = plainCall(right);
  call.metadata.remove("quorate-checks-level");
  const rejection = checkHandshake(call, admission);
  expect(rejection).toMatchObject({ details: expect.stringMatching(/too old.*stop all nodes/) });
  expect(isDisownedRejection(Object.assign(new Error(), rejection), right)).toBe(false);
});

it("tells its own feature level, and accepts 0.8.0, which does not", () => {
  const call = plainCall(right);
  expect(call.metadata.get("quorate-checks-level")).toEqual([String(NEWEST_LEVEL)]);
  call.metadata.set("quorate-checks-level", "1");
  expect(checkHandshake(call, admission)).toMatchObject({ id: right.from });
});

it("rejects a malformed restart history", () => {
  for (const nonce of ["", "xyz", "1".repeat(40)]) {
    expect(check({ lineage: { number: 8, nonce, before: [] } })).toMatchObject({
      code: status.FAILED_PRECONDITION,
    });
  }
});

it("permanently stops a peer that returns with another data directory", () => {
  expect(isDisownedRejection(refused({ incarnation: "bb" }), { ...right, incarnation: "bb" })).toBe(true);
});

it("returns a retryable error if a peer's process start cannot be recorded", () => {
  const full = (): never => {
    throw new Error("ENOSPC");
  };
  const refusal = check({ lineage }, { recordStart: full });
  expect(refusal).toMatchObject({ code: status.UNAVAILABLE, details: expect.stringMatching(/ENOSPC/) });
  expect(isDisownedRejection(Object.assign(new Error(), refusal), { ...right, lineage })).toBe(false);
});

it("rejects a removed member with the dedicated removal status", () => {
  const refusal = check({ from: 4 });
  const error = Object.assign(new Error("refused"), refusal);
  expect(isRemoval(error, { clusterId: 9, from: 4 })).toBe(true);
  // The rejection applies only to that member of that cluster.
  expect(isRemoval(error, { clusterId: 9, from: 2 })).toBe(false);
  expect(isRemoval(error, { clusterId: 8, from: 4 })).toBe(false);
  // A proxy's HTTP 403 maps to the same status, but does not mean removal.
  const forbidden = Object.assign(new Error("Forbidden"), {
    code: status.PERMISSION_DENIED,
    metadata: new Metadata(),
  });
  expect(isRemoval(forbidden, { clusterId: 9, from: 4 })).toBe(false);
  for (const changed of [{ incarnation: "bb" }, { clusterId: 8 }, { to: 3 }, { from: 1 }, { from: -1 }]) {
    const refused = check(changed);
    expect("code" in refused && refused.code).toBe(status.FAILED_PRECONDITION);
  }
});

it("handshake errors name members and clusters as logs and `quorate member list` do", () => {
  const toldTo = (changed: Partial<Handshake>): unknown => {
    const refusal = check(changed);
    return "code" in refusal && refusal.details;
  };
  expect(toldTo({ to: 0xabc })).toBe(
    "this node is member 0000000000000001, but the caller wanted member 0000000000000abc: check the addresses and DNS",
  );
  expect(toldTo({ clusterId: 0xdef })).toMatch(
    /^this node belongs to cluster 0000000000000009, but the caller belongs to 0000000000000def:/,
  );
  expect(toldTo({ from: 4 })).toBe("member 0000000000000004 was removed from this cluster");
});

it("a node that does not participate yet rejects Raft traffic, but accepts bootstrap registrations", () => {
  expect(check({}, { waitReason: "waiting for n3" })).toEqual({
    code: status.UNAVAILABLE,
    details: "waiting for n3",
  });
  const forming = { ...admission, waitReason: "waiting for n3" };
  expect(identify(plainCall({ ...right, incarnation: "bb" }), forming)).toMatchObject({ id: 2 });
});

it("the handshake rejects a malformed data directory ID", () => {
  expect(check({ incarnation: "" })).toMatchObject({ code: status.FAILED_PRECONDITION });
  expect(check({ incarnation: "no hex" })).toMatchObject({ code: status.FAILED_PRECONDITION });
});

it("rechecks a provisionally accepted certificate once the member list is known", () => {
  const certificate = (fingerprint256: string, subjectaltname: string) =>
    ({ subject: {}, subjectaltname, fingerprint256 }) as PeerCertificate;
  const callBy = (sslPeerCertificate: PeerCertificate): IncomingCall => ({
    metadata: handshakeMetadata({ ...right, from: 5, address: "new:1" }),
    getAuthContext: () => ({ transportSecurityType: "ssl", sslPeerCertificate }),
  });
  const joining: AdmissionState = { ...admission, provisionalCallers: new Map() };
  const caller = checkHandshake(callBy(certificate("aa", "DNS:new")), joining);
  if ("code" in caller) throw new Error(caller.details);
  expect(recheckCertificate(caller, joining)).toEqual(caller);
  const right5: AdmissionState = { ...joining, namesOf: () => ["n5", "new"] };
  expect(recheckCertificate(caller, right5)).not.toHaveProperty("provisionalCert");
  const wrong5: AdmissionState = { ...joining, namesOf: () => ["n5", "elsewhere"], knownLeader: 2 };
  expect(recheckCertificate(caller, wrong5)).toMatchObject({ code: status.FAILED_PRECONDITION });
  expect(checkHandshake(callBy(certificate("bb", "DNS:n5")), wrong5)).toMatchObject({ id: 5 });
});

const finalRefusals = [
  { incarnation: "bb" },
  { from: 4 },
  { lineage: { number: 6, nonce: "66", before: [] } },
];

it.each([
  { historyId: "theirs", incarnation: "" },
  { historyId: "", incarnation: "22" },
])(
  "rejects a node of another installation with the same cluster ID, without recording or stopping it: %o",
  (theirs) => {
    const meet = (): never => {
      throw new Error("recorded");
    };
    for (const changed of [...finalRefusals, { from: 3, lineage }]) {
      const refusal = check({ ...changed, evidence: () => theirs }, { recordStart: meet });
      expect(refusal).toEqual({
        code: status.FAILED_PRECONDITION,
        details: expect.stringContaining("another installation"),
      });
    }
  },
);

it("a caller that cannot prove its cluster is permanently stopped only if its data directory ID is known", () => {
  const evidence = () => ({ historyId: "", incarnation: "" });
  for (const changed of finalRefusals)
    expect(refused({ ...changed, evidence })).not.toHaveProperty("metadata");
  const known = check({ from: 4, evidence }, { incarnationOf: () => "aa" });
  expect(isRemoval(Object.assign(new Error(), known), { ...right, from: 4 })).toBe(true);
});

it("ignores a permanent rejection from a node that has not verified the caller", () => {
  for (const changed of finalRefusals) {
    const refusal = check(changed);
    const [error, caller] = [Object.assign(new Error(), refusal), { ...right, ...changed }];
    const isFinal = (): boolean => isRemoval(error, caller) || isDisownedRejection(error, caller);
    expect(isFinal()).toBe(true);
    if ("code" in refusal) refusal.metadata?.remove("quorate-verified");
    expect(isFinal()).toBe(false);
  }
});

it("rejects a copy of the cluster that has another scope, but lets a scope be set one node at a time", () => {
  const rejection = check({ scope: "Übung" }, { scope: "production" });
  expect(rejection).toEqual({
    code: status.FAILED_PRECONDITION,
    details: expect.stringContaining("another installation"),
  });
  for (const [scope, own] of [
    ["Übung", "Übung"],
    ["", "production"],
    ["production", ""],
  ] as const) {
    expect(check({ scope }, { scope: own })).toMatchObject({ id: 2 });
  }
});

it("tells a removed member of its removal, even if the member that it calls has been replaced since", () => {
  const removed = { from: 4, to: 7, evidence: () => ({ historyId: "ours", incarnation: "77" }) };
  expect(check(removed, { incarnationOf: () => "aa" })).toMatchObject({ code: status.PERMISSION_DENIED });
  expect(check(removed, { incarnationOf: () => "aa", historyId: "theirs" })).toMatchObject({
    code: status.FAILED_PRECONDITION,
  });
});
