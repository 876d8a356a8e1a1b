import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { Metadata } from "@grpc/grpc-js";
import { beforeEach, describe, expect, it } from "vitest";
import {
  ErrorCode,
  GetRequestSchema,
  GetResponseSchema,
  SessionReplySchema,
  SessionRequestSchema,
  WatchReplySchema,
  WatchRequestSchema,
} from "#proto";
import { authKey, authOnKey, authValue, type Value } from "../../../server/src/state-machine/index.ts";
import { Process } from "../world/process.ts";
import { Random } from "../world/random.ts";
import { AccessCheck } from "./access-check.ts";
import { PermissionHistory } from "./permission-history.ts";

const SESSION = "/quorate.v1.SessionService/Connect";
const WATCH = "/quorate.v1.WatchService/Watch";
const GET = "/quorate.v1.KVService/Get";

/** A fake server with a single permission: the user anna may read and watch "/a". */
class Server {
  readonly process = new Process("n1", new Random(1), 0, () => undefined);
  revision = 0;
  readonly book = new PermissionHistory();
  readonly check = new AccessCheck(this.book, () => this.revision);
  readonly call = {};
  nowMs = 10_000;

  constructor() {
    const token = { id: "t", user: "anna", userId: "1", note: "", createdMs: 0, expiresMs: 0 };
    this.change(authKey("user", "anna"), authValue<"user">({ id: "1", roles: ["some"] }));
    this.change(authKey("token", hash("secret")), authValue<"token">(token));
    this.allow("read", "watch");
    this.change(authOnKey, "1");
    this.check.poll(this.nowMs);
  }

  /** Writes or deletes a key at the next revision. */
  change(key: string, value: Value | undefined): void {
    this.revision += 1;
    const { revision } = this;
    const numbers = { createRevision: revision, modRevision: revision, version: 1, lease: 0 };
    const entry = value === undefined ? undefined : { key, value, ...numbers };
    this.book.changed([{ seq: revision, revision, key, entry, previous: undefined }]);
  }

  allow(...rights: ("read" | "watch")[]): void {
    const rules = rights.length === 0 ? [] : [{ deny: false, rights, key: "/a", recursive: true }];
    this.change(authKey("role", "some"), authValue<"role">({ administrator: false, rules }));
  }

  /** Advances time, and runs the periodic check along the way. */
  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 250) {
      this.nowMs += 250;
      this.check.poll(this.nowMs);
    }
  }

  asked(path: string, message: unknown, secret = "secret"): void {
    const metadata = new Metadata();
    if (secret !== "") metadata.set("authorization", `Bearer ${secret}`);
    this.check.requested(this.process, path, message, this.call, metadata, this.nowMs);
  }

  answers(path: string, message: unknown): void {
    this.check.answered(path, message, this.call, this.nowMs);
  }

  reads(path: string): void {
    const operation = { case: "get", value: create(GetRequestSchema, { path }) } as const;
    this.asked(SESSION, create(SessionRequestSchema, { operations: [{ sequence: 1n, operation }] }));
  }

  answersRead(revision = this.revision): void {
    const value = create(GetResponseSchema, { revision: BigInt(revision) });
    this.answers(
      SESSION,
      create(SessionReplySchema, { results: [{ sequence: 1n, result: { case: "get", value } }] }),
    );
  }

  refusesRead(code = ErrorCode.PERMISSION_DENIED): void {
    const result = { case: "error", value: { code } } as const;
    this.answers(SESSION, create(SessionReplySchema, { results: [{ sequence: 1n, result }] }));
  }

  watches(path: string): void {
    const request = { case: "create", value: { watchId: 1n, path } } as const;
    this.asked(WATCH, create(WatchRequestSchema, { request }));
  }

  tells(kind: "created" | "progress" | "ended"): void {
    this.answers(WATCH, create(WatchReplySchema, { watchId: 1n, reply: { case: kind, value: {} } }));
  }
}

function hash(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

let server: Server;

beforeEach(() => {
  server = new Server();
  server.pass(2_000);
});

describe("AUTH for responses", () => {
  it("accepts a response to a user who had permission at its revision", () => {
    server.reads("/a/b");
    const { revision } = server;
    server.allow();
    server.answersRead(revision);
    server.reads("/a/b");
    expect(() => server.answersRead()).toThrow("AUTH: n1 lets anna get without the right at revision");
  });

  it("reports a response to a user without permission", () => {
    server.asked(GET, create(GetRequestSchema, { path: "/a" }), "");
    const response = create(GetResponseSchema, { revision: BigInt(server.revision) });
    expect(() => server.answers(GET, response)).toThrow("AUTH: n1 lets nobody get");
  });

  it("accepts the denial of a retry whose first attempt had no permission", () => {
    server.allow();
    server.reads("/a/b");
    server.refusesRead(ErrorCode.NO_QUORUM);
    server.allow("read");
    server.reads("/a/b");
    server.refusesRead();
    server.reads("/a/b");
    expect(() => server.refusesRead()).toThrow("AUTH: n1 refuses anna");
  });

  it("reports a denial when the user had permission throughout the request", () => {
    server.reads("/b");
    server.refusesRead();
    server.reads("/a");
    server.allow();
    server.refusesRead();
    server.allow("read");
    server.reads("/a");
    expect(() => server.refusesRead()).toThrow("AUTH: n1 refuses anna to get");
    expect([server.check.allowed, server.check.denied]).toEqual([0, 3]);
  });
});

describe("AUTH for watches", () => {
  it("reports a watch that starts without permission", () => {
    server.watches("/b");
    expect(() => server.tells("created")).toThrow("a watch of /b at n1 begins, and anna has no right to it");
  });

  it("requires a watch to end within a second of losing its permission", () => {
    server.watches("/a");
    server.tells("created");
    server.pass(5_000);
    server.allow("read");
    server.pass(1_000);
    server.tells("progress");
    expect(() => server.pass(1_000)).toThrow("a watch of /a at n1 goes on, and anna has no right to it");
    server.tells("ended");
    server.pass(5_000);
  });

  it("counts a permission that was granted and removed between two checks", () => {
    server.watches("/a");
    server.tells("created");
    server.pass(5_000);
    server.allow("read");
    server.pass(800);
    server.allow("watch");
    server.allow("read");
    server.pass(800);
    expect(() => server.pass(1_000)).toThrow("goes on");
  });

  it("lets a watch outlive its permission only while its server is blocked", () => {
    server.watches("/a");
    server.process.blockedUntilMs = server.nowMs + 5_000;
    server.allow();
    server.pass(5_500);
    expect(() => server.pass(1_000)).toThrow("goes on");
  });
});

it("requires a call to end within a second of its token's removal when authentication is on", () => {
  server.reads("/a");
  server.answersRead();
  server.change(authKey("token", hash("secret")), undefined);
  server.pass(1_000);
  expect(() => server.pass(1_000)).toThrow("AUTH: n1 keeps a call whose token or user is gone");
  server.change(authOnKey, undefined);
  server.pass(5_000);
  server.change(authOnKey, "1");
  server.check.closed(server.call);
  server.pass(5_000);
});
