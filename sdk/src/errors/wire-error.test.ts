import { inspect } from "node:util";
import { Metadata, status } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { ErrorCode, errorDefinitions, isWireErrorCode } from "#proto";
import * as sdk from "../index.ts";
import { gaveUp } from "./give-up.ts";
import { errorOfWire, failureOfStatus } from "./wire-error.ts";

const codes = Object.keys(errorDefinitions).filter(isWireErrorCode);

function wireError(code: number, revision = 0n) {
  return { $typeName: "quorate.v1.Error", code, message: "why", revision, retryAfterMs: 0n } as const;
}

describe("an unknown outcome", () => {
  it("the cause of OutcomeUnknown has an unknown outcome, without changing the shared original error", () => {
    const late = new sdk.Overloaded("no answer", { retryAfterMs: 5 });
    const { cause } = new sdk.OutcomeUnknown("put: sent", { cause: late });
    expect(cause).toBeInstanceOf(sdk.Overloaded);
    expect(cause).toMatchObject({
      code: "OVERLOADED",
      outcome: "unknown",
      message: "no answer",
      retryAfterMs: 5,
    });
    expect(inspect(cause)).toContain("wire-error.test");
    expect(inspect(cause)).not.toContain("did-not-happen");
    expect(late.outcome).toBe("did-not-happen");
  });
});

describe("wire errors", () => {
  it("every wire error code has a definition", () => {
    const numbers = Object.values(ErrorCode).filter((each) => typeof each === "number");
    expect(codes.map((code) => ErrorCode[code]).sort((a, b) => a - b)).toEqual(
      numbers.filter((each) => each !== ErrorCode.UNSPECIFIED),
    );
  });

  it.each(codes)("maps %s to its public error class, from a message and from a gRPC status", (code) => {
    const metadata = new Metadata();
    metadata.set("quorate-error", code);
    const ended = failureOfStatus({ code: status.UNKNOWN, details: "why", metadata }, "q1:7400");
    expect(ended.fromServer).toBe(true);

    for (const error of [errorOfWire(wireError(ErrorCode[code])), ended.error]) {
      expect(error).toMatchObject({ code, message: "why" });
      expect(error.name.toUpperCase()).toBe(code.replaceAll("_", ""));
      expect(error).toBeInstanceOf(Reflect.get(sdk, error.name));
      expect(error).toBeInstanceOf(sdk.QuorateError);
    }
  });

  it("preserves the revision of errors that carry one", () => {
    expect(errorOfWire(wireError(ErrorCode.COMPACTED, 7n))).toMatchObject({ revision: 7 });
    expect(errorOfWire(wireError(ErrorCode.FUTURE_REVISION, 8n))).toMatchObject({ revision: 8 });
  });

  it("maps an unknown error code to Internal", () => {
    expect(errorOfWire(wireError(9_999))).toMatchObject({
      code: "INTERNAL",
      message: "error code 9999: why",
    });
  });

  it("does not treat an error from gRPC itself as proof that the call had no effect", () => {
    const broken = { code: status.UNAVAILABLE, details: "broken", metadata: new Metadata() };
    expect(failureOfStatus(broken, "q1:7400")).toMatchObject({
      error: { code: "UNAVAILABLE", message: "q1:7400: broken" },
      fromServer: false,
    });
  });
});

describe("a cluster that has lost writes", () => {
  const lost = errorOfWire(wireError(ErrorCode.HISTORY_CHANGED, 7n));

  it("is told from another history by the revision in its error", () => {
    expect(lost).toMatchObject({ hasLostWrites: true });
    expect(errorOfWire(wireError(ErrorCode.HISTORY_CHANGED))).toMatchObject({ hasLostWrites: false });
  });

  it("is recognised by its text if it runs 0.8.0", () => {
    const message = "the cluster has lost acknowledged writes: its data ends at revision 3";
    const error = errorOfWire({ ...wireError(ErrorCode.HISTORY_CHANGED), message });
    expect(error).toMatchObject({ hasLostWrites: true });
  });

  it("is still known in the errors that this one causes", () => {
    expect(gaveUp("get timed out", lost)).toMatchObject({ hasLostWrites: true });
    expect(new sdk.HistoryChanged("the session is gone", { cause: lost }).hasLostWrites).toBe(true);
  });
});
