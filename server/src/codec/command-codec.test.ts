import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { NEWEST_LEVEL } from "@quorate/common/feature-levels";
import { CommandBatchSchema } from "@quorate/proto";
import { describe, expect, it } from "vitest";
import type { CommandBody } from "../state-machine/command.js";
import {
  compare,
  compareValue,
  del,
  put,
  range,
  subtreeOf,
  txn,
} from "../state-machine/machine.test-support.js";
import { decodeBatch, encodeBatch } from "./command-codec.js";
import { downgradeCommand, formatOfCommand, UnknownFormat } from "./command-format.js";

function roundTrip(body: CommandBody): CommandBody | undefined {
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  return decodeBatch(encodeBatch({ origin: 1n, batchId: 1, commands: [command] })).commands[0]?.body;
}

describe("command codec", () => {
  it("a command batch round-trips through the codec", () => {
    const batch = {
      origin: 0xfedc_ba98_7654_3210n,
      batchId: 2 ** 40,
      commands: [
        {
          sessionId: 2 ** 52,
          sequence: 2 ** 50,
          lowestPending: 7,
          fence: { key: "/lock/\xc3\xa4", token: 2 ** 51, owner: "firstQueued" } as const,
          body: put("/a", "v"),
        },
        { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body: put("", "") },
      ],
    };
    expect(decodeBatch(encodeBatch(batch))).toEqual(batch);
  });

  const relations = ["equal", "notEqual", "less", "greater"] as const;
  const numbers = ["version", "createRevision", "modRevision", "lease"] as const;
  const bodies: CommandBody[] = [
    put("/k\0\xff", "\0\xff", { lease: 2 ** 52, sequential: true, returnPrevious: true }),
    put("/k", "", { ignoreValue: true, ignoreLease: true }),
    del("/k", { subtree: true, returnPrevious: true }),
    del("/k", { end: "/l" }),
    del("/k", { end: "" }),
    txn(
      [
        ...relations.map((relation) => compareValue("/a", relation, "\xfe", "")),
        ...numbers.map((kind) => compare("/a", kind, "less", 2 ** 52, "/b")),
        subtreeOf(compare("/a", "version", "equal", 0)),
      ],
      [
        range("/a", { end: "/b", limit: 5, revision: 9, keysOnly: true, countOnly: true }),
        range("/d/last\0", { end: "/d0", childrenOf: "/d/" }),
        range("/", { end: "0", childrenOf: "/" }),
        txn([], [put("/x")], [del("/y")]),
      ],
      [put("/z", "1")],
    ),
    { kind: "grant", ttlMs: 10_000, lease: 5, session: true },
    { kind: "revoke", lease: 2 ** 52 },
    { kind: "expire", term: 12, leases: [1, 2 ** 52], asOfIndex: 1_000 },
    {
      kind: "checkpoint",
      term: 12,
      asOfIndex: 1_000,
      leases: [
        { id: 1, remainingMs: 0 },
        { id: 2 ** 52, remainingMs: 86_400_000 },
      ],
    },
    { kind: "compact", revision: 2 ** 52 },
    { kind: "quota", key: "/caf\xc3\xa9", keysMax: 2 ** 52, bytesMax: 7 },
    { kind: "limits", spaceBytesMax: 2 ** 52, sessionResultBytesMax: 5 },
    { kind: "historyId", id: "0123456789abcdef" },
    { kind: "acknowledge" },
    { kind: "raise", revision: 2 ** 52 },
    {
      kind: "import",
      revision: 9,
      changes: [
        { key: "/a", modRevision: 7, entry: { value: "v", createRevision: 3, version: 2, lease: "-7" } },
        { key: "/b", modRevision: 8, entry: undefined },
      ],
      leases: [{ id: "-7", ttlMs: 5_000, remainingMs: 2_000 }],
    },
    {
      kind: "member",
      memberId: 2 ** 52,
      name: "n1",
      peerAddress: "h:1",
      clientEndpoint: "é:2",
      format: 1,
      incarnation: "0f",
    },
    {
      kind: "member",
      memberId: 1,
      name: "n1",
      peerAddress: "h:1",
      clientEndpoint: "h:2",
      format: 9,
      incarnation: "0f",
      placement: { zone: "", leaderPriority: 0, seeksVote: true },
    },
  ];

  it.each(bodies.map((body) => [body.kind, body] as const))(
    "a %s command round-trips through the codec",
    (_, body) => {
      expect(roundTrip(body)).toEqual(body);
    },
  );

  it("writes the oldest format that has every command, so that older nodes read what they can", () => {
    const formatOf = (...bodies: CommandBody[]) => {
      const commands = bodies.map((body) => ({
        sessionId: 0,
        sequence: 0,
        lowestPending: 0,
        fence: undefined,
        body,
      }));
      return fromBinary(CommandBatchSchema, encodeBatch({ origin: 1n, batchId: 1, commands })).format;
    };
    expect(formatOf(put("/a"), del("/b"))).toBe(1);
    expect(formatOf(put("/a"), { kind: "quota", key: "/a", keysMax: 1, bytesMax: 0 })).toBe(2);
    expect(formatOf(put("/a"), { kind: "historyId", id: "aa" })).toBe(4);
    expect(formatOf(put("/a"), { kind: "raise", revision: 5 })).toBe(7);
    expect(formatOf({ kind: "import", revision: 5, changes: [], leases: [] })).toBe(13);
  });

  it("a fence ignores keys that are not lock queue entries, once every member supports that rule", () => {
    const fence = { key: "/lock", token: 5, owner: "firstQueued" } as const;
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence, body: put("/a") };
    const proposed = (known: number) => {
      const understood = downgradeCommand(command, (format) => format <= known);
      const commands = understood === undefined ? [] : [understood];
      const bytes = encodeBatch({ origin: 1n, batchId: 1, commands });
      return decodeBatch(bytes, known).commands[0]?.fence;
    };
    expect(proposed(5)).toEqual(fence);
    expect(proposed(4)).toEqual({ ...fence, owner: "firstBelow" });
    expect(proposed(1)).toEqual({ ...fence, owner: "firstBelow" });
  });

  it("allows a shared fence only once every member supports it", () => {
    const fence = { key: "/lock/read", token: 5, owner: "anyQueued" } as const;
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence, body: put("/a") };
    const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: [command] });
    expect(decodeBatch(bytes).commands[0]?.fence).toEqual(fence);
    expect(() => decodeBatch(bytes, 4)).toThrow(UnknownFormat);
    expect(downgradeCommand(command, (format) => format <= 5)).toBe(command);
    expect(downgradeCommand(command, (format) => format <= 4)).toBeUndefined();
  });

  it("a value over 1 MiB is not proposed while a member is known not to support it", () => {
    const accepted = (body: CommandBody, known: number): boolean =>
      downgradeCommand(
        { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body },
        (format) => format <= known,
      ) !== undefined;
    const sized = (bytes: number) => ({ ...put("/a"), value: new Uint8Array(bytes) });
    const large = sized(1_048_577);
    expect(accepted(sized(1_048_576), 10)).toBe(true);
    for (const body of [large, txn([], [large], []), txn([], [], [txn([], [large], [])])]) {
      expect([accepted(body, 0), accepted(body, 10), accepted(body, 12)]).toEqual([true, false, true]);
    }
  });

  it("a command carries its user and attribution only once every member supports each", () => {
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body: put("/a") };
    const proposed = (known: number) => {
      const understood = downgradeCommand({ ...command, user: "anna" }, (format) => format <= known);
      const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: understood ? [understood] : [] });
      const { user, attributed } = decodeBatch(bytes, known).commands[0] ?? {};
      return [user, attributed];
    };
    expect(proposed(8)).toEqual(["anna", true]);
    expect(proposed(7)).toEqual(["anna", undefined]);
    expect(proposed(5)).toEqual([undefined, undefined]);
    expect(downgradeCommand({ ...command, user: "" }, () => true)).toEqual({ ...command, user: "" });
  });

  it("an authenticated command on a key range within a directory is proposed only if every member supports it", () => {
    const body = txn([], [del("/app/fo", { end: "/app/fp" })], []);
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body, user: "anna" };
    expect(downgradeCommand(command, (format) => format <= 10)).toBeUndefined();
    const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: [command] });
    expect(() => decodeBatch(bytes, 10)).toThrow(UnknownFormat);
    expect(decodeBatch(bytes).commands).toMatchObject([{ body }]);
    expect(downgradeCommand({ ...command, user: "" }, (format) => format <= 10)).toBeDefined();
  });

  it("a transaction requests the quota reserve only once every member supports it", () => {
    const plain = txn([], [put("/claim", "")], []);
    const body = { ...plain, usesReserve: true } as const;
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
    expect(downgradeCommand(command, (format) => format <= 11)).toEqual({ ...command, body: plain });
    const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: [command] });
    expect(() => decodeBatch(bytes, 11)).toThrow(UnknownFormat);
    expect(decodeBatch(bytes).commands).toMatchObject([{ body }]);
  });

  it("copies values, so that a kept one does not pin the entry it came in", () => {
    const long = Uint8Array.from({ length: 1_025 }, (_, at) => at);
    const commands = [put("/a", "value"), put("/b", long)].map((body) => ({
      sessionId: 0,
      sequence: 0,
      lowestPending: 0,
      fence: undefined,
      body,
    }));
    const bytes = Buffer.from(encodeBatch({ origin: 1n, batchId: 1, commands }));
    const [short, copied] = decodeBatch(bytes).commands.map(({ body }) => body);
    bytes.fill(0);
    expect(short).toEqual(put("/a", "value"));
    expect(copied).toEqual(put("/b", long));
    const value = copied?.kind === "put" ? copied.value : "";
    expect(typeof value === "string" ? 0 : value.buffer.byteLength).toBe(long.length);
  });

  it("the codec rejects a range end that would be decoded as an unbounded range", () => {
    expect(() => roundTrip(del("", { end: "\0" }))).toThrow(RangeError);
  });

  it("rejects a command batch in an unknown format", () => {
    const newer = toBinary(CommandBatchSchema, create(CommandBatchSchema, { format: NEWEST_LEVEL + 1 }));
    expect(() => decodeBatch(newer)).toThrow(UnknownFormat);
    expect(() => decodeBatch(newer)).toThrow(`command format ${NEWEST_LEVEL + 1}`);
    expect(() => decodeBatch(new Uint8Array(0))).toThrow(UnknownFormat);
    const present = toBinary(CommandBatchSchema, create(CommandBatchSchema, { format: 2 }));
    expect(decodeBatch(present).commands).toEqual([]);
    expect(() => decodeBatch(present, 1)).toThrow(
      "command format 2, but this node supports only up to command format 1",
    );
  });

  it("refuses a command of a kind it does not know", () => {
    const batch = create(CommandBatchSchema, { format: 1, commands: [{ sessionId: 1n }] });
    expect(() => decodeBatch(toBinary(CommandBatchSchema, batch))).toThrow(UnknownFormat);
  });
});

describe("lock queues shared by native and etcd clients", () => {
  it("a command checks for etcd clients in a lock queue only once every member supports that check", () => {
    const fence = { key: "/lock", token: 5, owner: "firstContender" } as const;
    const entry = put("/lock", "", { sequential: true, lease: 1, unlessEtcdQueued: true });
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence, body: txn([], [txn([], [entry])]) };
    const formatAt = (level: number) => {
      const understood = downgradeCommand(command, (format) => format <= level);
      return understood && formatOfCommand(understood);
    };
    expect([formatAt(13), formatAt(12), formatAt(4)]).toEqual([13, 5, 1]);
    expect(formatOfCommand({ ...command, fence: undefined })).toBe(13);
  });
});
