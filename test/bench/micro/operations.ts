import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition, KVService, type ListRequest, ListRequestSchema } from "@quorate/proto";
import { toListResponse } from "../../../server/src/api/native/answers/responses.js";
import { toList } from "../../../server/src/api/native/requests.js";
import { bounds } from "../../../server/src/bounds.js";
import { decodeBatch, encodeBatch } from "../../../server/src/codec/command-codec.js";
import { AnswerRoom } from "../../../server/src/operations/reads/answer-room.js";
import { readBounded } from "../../../server/src/operations/reads/bounded-read.js";
import { Network } from "../../../server/src/raft/network.test-support.js";
import type { Command, StateMachine } from "../../../server/src/state-machine/index.js";
import { put, TestMachine } from "../../../server/src/state-machine/machine.test-support.js";
import { LogStore } from "../../../server/src/storage/log/log-store.js";

const { list: listMethod } = grpcServiceDefinition(KVService);
/** Commands per log entry: as many as a busy server collects in one turn. */
const BATCH = 128;
/** Children of the directory that is listed. */
const LISTED = 1_000;
const VALUE = "v".repeat(256);
/** Number of entries after which the collected changes are flushed, as a server does continually. */
const FLUSH_EVERY = 8;

/** One step in the processing of a put. */
export interface Operation {
  readonly name: string;
  /** Commands processed by one call. */
  readonly commands: number;
  readonly call: () => void;
}

/** The operations measured without a cluster, and how to clean up after them. */
export function operations(): { readonly all: readonly Operation[]; readonly close: () => void } {
  const commands = Array.from({ length: BATCH }, (_, i): Command => {
    const body = put(`bench\0${i}`, VALUE);
    return { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  });
  const batch = { origin: 1n, batchId: 1, commands };
  const bytes = encodeBatch(batch);

  const machine = new TestMachine();
  let applied = 0;
  const listed = new TestMachine();
  const request = create(ListRequestSchema, { path: "/bench/list" });
  for (let i = 0; i < LISTED; i += 1) listed.run(put(`/bench/list/${i}`, VALUE));

  const dir = mkdtempSync(join(tmpdir(), "quorate-bench-log-"));
  const log = new LogStore(join(dir, "log"));

  const network = new Network(3);
  network.elect(1);

  const all: Operation[] = [
    { name: "codec: encode a batch", commands: BATCH, call: () => encodeBatch(batch) },
    { name: "codec: decode a batch", commands: BATCH, call: () => decodeBatch(bytes) },
    {
      name: "state machine: apply a batch",
      commands: BATCH,
      call: () => {
        machine.machine.apply(machine.machine.appliedIndex + 1, 1, commands);
        if (++applied % FLUSH_EVERY === 0) machine.flush();
      },
    },
    {
      name: "list: read, made a message and encoded",
      commands: LISTED,
      call: () => answerList(listed.machine, request),
    },
    {
      name: "log: append an entry, fsync included",
      commands: BATCH,
      call: () =>
        log.write(undefined, [{ index: log.lastIndex() + 1, term: 1, kind: "commands", data: bytes }]),
    },
    {
      name: "raft: an entry to three nodes, committed",
      commands: 1,
      call: () => {
        network.propose(1, "x");
        network.settle();
      },
    },
  ];
  const close = (): void => {
    log.close();
    rmSync(dir, { recursive: true });
  };
  return { all, close };
}

/** The server's work for a list, from reading the state to the encoded answer. */
function answerList(machine: StateMachine, request: ListRequest): Buffer {
  const read = readBounded(machine, toList(request), bounds.answerBytesMax);
  if (read.kind === "error") throw new Error(read.message);
  return listMethod.responseSerialize(toListResponse(read, new AnswerRoom()));
}
