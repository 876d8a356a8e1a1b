import { NEWEST_LEVEL } from "#common/feature-levels";
import {
  type CommandBatch,
  CommandBatchSchema,
  type Command as CommandMessage,
  codecOf,
  type Written,
} from "#proto";
import type { Command, CommandBody, Stamp } from "../state-machine/command.ts";
import { leaseIdOf } from "../state-machine/leases/lease-id.ts";
import { asBuffer, keyFromBytes, keyToBytes } from "./bytes.ts";
import { clientFromMessage, clientToMessage } from "./client-codec.ts";
import { formatOfCommand, UnknownFormat } from "./command-format.ts";
import { importFromMessage, importToMessage } from "./import-codec.ts";
import { memberFromMessage, memberToMessage } from "./member-codec.ts";
import {
  deleteFromMessage,
  deleteToMessage,
  fenceFromMessage,
  fenceToMessage,
  putFromMessage,
  putToMessage,
} from "./operation-codec.ts";
import { txnFromMessage, txnToMessage } from "./txn-codec.ts";

const wire = codecOf(CommandBatchSchema);

/** A batch of commands from one node, stored as one log entry. */
export interface CommandBatchData {
  /** Random ID of the process that created the batch. */
  readonly origin: bigint;
  /** The batch's sequence number in the process that created it. */
  readonly batchId: number;
  readonly commands: readonly Command[];
  /** Added by the leader: see {@link stamped}. */
  readonly stamp?: Stamp | undefined;
}

/** Encodes a batch for the log and for peers. */
export function encodeBatch(batch: CommandBatchData): Uint8Array {
  const message: Written<CommandBatch> = {
    $typeName: "quorate.v1.CommandBatch",
    format: batch.commands.reduce((format, command) => Math.max(format, formatOfCommand(command)), 1),
    origin: batch.origin,
    batchId: batch.batchId,
    commands: batch.commands.map(commandToMessage),
    timeMs: 0,
    ledMs: 0,
  };
  return wire.encode(message);
}

/** Adds a stamp to an encoded batch without decoding it: protobuf merges concatenated messages. */
export function stamped(batch: Uint8Array, { timeMs, ledMs }: Stamp): Uint8Array {
  const $typeName = "quorate.v1.CommandBatch";
  const stamp = wire.encode({ $typeName, format: 0, origin: 0n, batchId: 0, commands: [], timeMs, ledMs });
  return Buffer.concat([batch, stamp]);
}

/** Returns the ID of a batch of any format. */
export function batchIdOf(bytes: Uint8Array): bigint {
  return BigInt(wire.decode(asBuffer(bytes)).batchId);
}

/**
 * Decodes a batch whose format is at most `known`. Values are copied, because a view would keep the whole
 * entry in memory.
 * @throws UnknownFormat if a newer version wrote the batch, in which case the node must stop.
 */
export function decodeBatch(bytes: Uint8Array, known = NEWEST_LEVEL): CommandBatchData {
  const { format, origin, batchId, commands, timeMs, ledMs } = wire.decode(asBuffer(bytes));
  if (format > known || format === 0) throw new UnknownFormat(`command format ${format}`, known);
  const stamp = timeMs === 0n ? undefined : { timeMs: Number(timeMs), ledMs: Number(ledMs) };
  return { origin, batchId: Number(batchId), commands: commands.map(commandFromMessage), stamp };
}

function commandToMessage(command: Command): Written<CommandMessage> {
  return {
    $typeName: "quorate.v1.Command",
    sessionId: command.sessionId,
    sequence: command.sequence,
    lowestPending: command.lowestPending,
    after: command.after,
    user: command.user ?? "",
    attributed: command.attributed === true,
    byOperator: command.byOperator === true,
    fence: command.fence === undefined ? undefined : fenceToMessage(command.fence),
    command: bodyToCase(command.body),
  };
}

function commandFromMessage(message: CommandMessage): Command {
  return {
    sessionId: Number(message.sessionId),
    sequence: Number(message.sequence),
    lowestPending: Number(message.lowestPending),
    after: message.after === undefined ? undefined : Number(message.after),
    user: message.user || undefined,
    attributed: message.attributed || undefined,
    byOperator: message.byOperator || undefined,
    fence: message.fence === undefined ? undefined : fenceFromMessage(message.fence),
    body: bodyFromCase(message.command),
  };
}

function bodyToCase(body: CommandBody): Written<CommandMessage["command"]> {
  switch (body.kind) {
    case "put":
      return { case: "put", value: putToMessage(body) };
    case "delete":
      return { case: "deleteRange", value: deleteToMessage(body) };
    case "txn":
      return { case: "txn", value: txnToMessage(body) };
    case "grant":
      return {
        case: "grant",
        value: {
          $typeName: "quorate.v1.GrantCommand",
          ttlMs: BigInt(body.ttlMs),
          leaseId: BigInt(body.lease),
          session: body.session,
          secretHash: body.secretHash ?? "",
          shared: body.isShared === true,
          ...clientToMessage(body.client),
          firstId: BigInt(body.firstId ?? 0),
          allowsAnyId: body.allowsAnyId === true,
          restored: body.restored && {
            $typeName: "quorate.v1.RestoredState",
            remainingMs: BigInt(body.restored.remainingMs),
            user: body.restored.owner,
            endsWithKeys: body.restored.endsWithKeys === true,
          },
        },
      };
    case "revoke":
      return {
        case: "revoke",
        value: { $typeName: "quorate.v1.RevokeCommand", leaseId: BigInt(body.lease) },
      };
    case "expire":
      return {
        case: "expire",
        value: {
          $typeName: "quorate.v1.ExpireCommand",
          term: BigInt(body.term),
          leaseIds: body.leases.map((id) => BigInt(id)),
          asOfIndex: BigInt(body.asOfIndex),
        },
      };
    case "checkpoint":
      return {
        case: "checkpoint",
        value: {
          $typeName: "quorate.v1.CheckpointCommand",
          term: BigInt(body.term),
          leaseIds: body.leases.map(({ id }) => BigInt(id)),
          remainingMs: body.leases.map(({ remainingMs }) => BigInt(remainingMs)),
          asOfIndex: BigInt(body.asOfIndex),
        },
      };
    case "compact":
      return {
        case: "compact",
        value: { $typeName: "quorate.v1.CompactCommand", revision: BigInt(body.revision) },
      };
    case "member":
      return { case: "member", value: memberToMessage(body) };
    case "quota":
      return {
        case: "quota",
        value: {
          $typeName: "quorate.v1.QuotaCommand",
          key: keyToBytes(body.key),
          keysMax: BigInt(body.keysMax),
          bytesMax: BigInt(body.bytesMax),
        },
      };
    case "limits":
      return {
        case: "limits",
        value: {
          $typeName: "quorate.v1.LimitsCommand",
          spaceBytesMax: BigInt(body.spaceBytesMax),
          sessionResultBytesMax: BigInt(body.sessionResultBytesMax),
          txnOperationsMax: BigInt(body.txnOperationsMax ?? 0),
          valueBytesMax: BigInt(body.valueBytesMax ?? 0),
        },
      };
    case "alarm":
      return {
        case: "alarm",
        value: { $typeName: "quorate.v1.AlarmCommand", memberId: BigInt(body.member), raised: body.isRaised },
      };
    case "historyId":
      return { case: "historyId", value: { $typeName: "quorate.v1.HistoryIdCommand", id: body.id } };
    case "acknowledge":
      return { case: "acknowledge", value: { $typeName: "quorate.v1.AcknowledgeCommand" } };
    case "import":
      return { case: "import", value: importToMessage(body) };
    case "raise":
      return {
        case: "raise",
        value: {
          $typeName: "quorate.v1.RaiseCommand",
          revision: BigInt(body.revision),
          continues: [...(body.continues ?? [])],
        },
      };
  }
}

function bodyFromCase(command: CommandMessage["command"]): CommandBody {
  switch (command.case) {
    case "put":
      return putFromMessage(command.value);
    case "deleteRange":
      return deleteFromMessage(command.value);
    case "txn":
      return txnFromMessage(command.value);
    case "grant": {
      const { ttlMs, leaseId, session, secretHash, firstId, restored, allowsAnyId } = command.value;
      return {
        kind: "grant",
        ttlMs: Number(ttlMs),
        lease: leaseIdOf(leaseId),
        session,
        ...(secretHash !== "" && { secretHash }),
        ...(command.value.shared && { isShared: true }),
        ...clientFromMessage(command.value.client),
        ...(allowsAnyId && { allowsAnyId }),
        ...(firstId !== 0n && { firstId: Number(firstId) }),
        ...(restored && {
          restored: {
            remainingMs: Number(restored.remainingMs),
            owner: restored.user,
            ...(restored.endsWithKeys && { endsWithKeys: true }),
          },
        }),
      };
    }
    case "revoke":
      return { kind: "revoke", lease: leaseIdOf(command.value.leaseId) };
    case "expire":
      return {
        kind: "expire",
        term: Number(command.value.term),
        leases: command.value.leaseIds.map(leaseIdOf),
        asOfIndex: Number(command.value.asOfIndex),
      };
    case "checkpoint": {
      const { term, leaseIds, remainingMs, asOfIndex } = command.value;
      return {
        kind: "checkpoint",
        term: Number(term),
        leases: leaseIds.map((id, at) => ({ id: leaseIdOf(id), remainingMs: Number(remainingMs[at] ?? 0n) })),
        asOfIndex: Number(asOfIndex),
      };
    }
    case "compact":
      return { kind: "compact", revision: Number(command.value.revision) };
    case "member":
      return memberFromMessage(command.value);
    case "quota": {
      const { key, keysMax, bytesMax } = command.value;
      return {
        kind: "quota",
        key: keyFromBytes(key),
        keysMax: Number(keysMax),
        bytesMax: Number(bytesMax),
      };
    }
    case "limits": {
      const { spaceBytesMax, sessionResultBytesMax, txnOperationsMax, valueBytesMax } = command.value;
      return {
        kind: "limits",
        spaceBytesMax: Number(spaceBytesMax),
        sessionResultBytesMax: Number(sessionResultBytesMax),
        ...(txnOperationsMax !== 0n && { txnOperationsMax: Number(txnOperationsMax) }),
        ...(valueBytesMax !== 0n && { valueBytesMax: Number(valueBytesMax) }),
      };
    }
    case "alarm":
      return { kind: "alarm", member: String(command.value.memberId), isRaised: command.value.raised };
    case "historyId":
      return { kind: "historyId", id: command.value.id };
    case "import":
      return importFromMessage(command.value);
    case "acknowledge":
      return { kind: "acknowledge" };
    case "raise": {
      const { revision, continues } = command.value;
      return { kind: "raise", revision: Number(revision), ...(continues.length > 0 && { continues }) };
    }
    case undefined:
      throw new UnknownFormat("a command of unknown kind");
  }
}
