import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { operationBounds } from "../bounds.ts";
import type { Call } from "../calls.ts";
import { RequestError } from "../errors.ts";
import { Audit, type AuditRecord } from "./audit.ts";

const login: Call = {
  method: "quorate.v1.AuthService/Login",
  policy: "open",
  changes: true,
  isLimited: false,
};
const refusal = new RequestError("UNAUTHENTICATED", "who are you");
let records: AuditRecord[];
let audit: Audit;

beforeEach(() => {
  vi.useFakeTimers();
  records = [];
  audit = new Audit({ append: (record) => void records.push(record) }, () => "n1");
});
afterEach(() => void vi.useRealTimers());

/** Audits a login or another call by `user`. */
function logIn(user: string, known = "", problem: RequestError | null = refusal, call = login): void {
  audit.call(call, { user: known, address: "10.0.0.1:5000" }, [user], problem?.code);
}

it("audits joins that register a member's data directory, and read-only calls only when they are rejected", () => {
  for (const [name, changes] of [
    ["Join", true],
    ["Status", false],
    ["Members", false],
  ] as const) {
    const call = { ...login, changes, method: `quorate.v1.ClusterService/${name}` };
    logIn("n4", "", null, call);
    logIn("n4", "bert", new RequestError("PERMISSION_DENIED", "no"), call);
  }
  expect(records.map(({ call, outcome }) => `${call.split("/")[2]} ${outcome}`)).toEqual([
    ...["Join ok", "Join PERMISSION_DENIED"],
    ...["Status PERMISSION_DENIED", "Members PERMISSION_DENIED"],
  ]);
});

it("hides tokens that a client has passed as names", () => {
  const tokens = [`quorate_${"5a".repeat(32)}`, "quorate_login~ann~1~c2ln", "eyJhbGc.eyJzdWI.c2ln"];
  for (const token of tokens) logIn(token, "root");
  logIn(`/sessions/${tokens[0]}/cart`, "root");
  const deleteToken = { ...login, method: "quorate.v1.AuthService/DeleteToken" };
  for (const id of ["5a".repeat(32), "5a3f0c9b21d4"]) logIn(id, "root", null, deleteToken);
  expect(records.flatMap(({ subjects }) => subjects)).toEqual([
    ...["(hidden)", "(hidden)", "(hidden)", "/sessions/(hidden)/cart"],
    ...["(hidden)", "5a3f0c9b21d4"],
  ]);
});

it("truncates overlong names in audit records", () => {
  logIn("x".repeat(5_000_000));
  expect(JSON.stringify(records).length).toBeLessThan(2 * operationBounds.pathBytesMax);
});

it("rate-limits audit records of anonymous rejections, but not those of known users", () => {
  for (let i = 0; i < 10 * operationBounds.auditAnonymousMax; i += 1) {
    logIn("anna");
    audit.denied("/quorate.v1.KVService/Get", "", "10.0.0.1:5000", refusal);
  }
  expect(records).toHaveLength(operationBounds.auditAnonymousMax);
  logIn("anna", "", null);
  logIn("anna", "bert");
  audit.denied("/quorate.v1.KVService/Get", "bert", "10.0.0.1:5000", refusal);
  expect(records).toHaveLength(operationBounds.auditAnonymousMax + 3);
  vi.advanceTimersByTime(60_000);
  logIn("anna");
  logIn("anna");
  expect(records.slice(-2).map(({ leftOut }) => leftOut)).toEqual([
    19 * operationBounds.auditAnonymousMax,
    undefined,
  ]);
});

it("hides a token without a known form that is passed as a name", () => {
  const secret = "7f".repeat(32);
  const hiding = new Audit(
    { append: (record) => void records.push(record) },
    () => "n1",
    (text) => text === secret,
  );
  hiding.call(
    { method: "Login", changes: true },
    { user: "root", address: "" },
    [secret, `${secret}\n`, "anna"],
    undefined,
  );
  expect(records.at(-1)?.subjects).toEqual(["(hidden)", "(hidden)", "anna"]);
});
