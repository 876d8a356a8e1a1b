import { Metadata, type ServerWritableStream } from "@grpc/grpc-js";
import type { SaveSnapshotRequest, SaveSnapshotResponse } from "#proto";
import type { BackupReceiver, PhysicalBackups } from "../../../backup/physical-backups.ts";
import { cancelled, problemOf, type RequestError } from "../../../operations/errors.ts";
import { apiBounds } from "../../bounds.ts";
import { callerOf } from "../../grpc/guarded-server.ts";
import { toGrpcError } from "../errors.ts";
import { expectedBy, HISTORY_HEADER, type History, problemOfHistory } from "../history-binding.ts";

type Call = ServerWritableStream<SaveSnapshotRequest, SaveSnapshotResponse>;

const EMPTY = { $typeName: "quorate.v1.SaveSnapshotResponse" } as const;

/** Creates the `SaveSnapshot` handler. */
export function snapshotCall(state: History, backups: Pick<PhysicalBackups, "send">): (call: Call) => void {
  const serve = async (call: Call): Promise<void> => {
    const problem = problemOfHistory(state, expectedBy(call.metadata));
    if (problem !== undefined) throw problem;
    const receiver = new StreamReceiver(call, state);
    await backups.send(callerOf(call).user, receiver).finally(() => receiver.close());
  };
  return (call) => {
    serve(call).then(
      () => call.end(),
      (thrown: unknown) => call.emit("error", toGrpcError(problemOf(thrown))),
    );
  };
}

/** Writes one piece at a time, so that HTTP/2 flow control paces the backup. */
class StreamReceiver implements BackupReceiver {
  readonly #call: Call;
  readonly #state: History;
  #heartbeat: NodeJS.Timeout | undefined;
  /** Interrupts the wait for the client to read a chunk. */
  #interrupt: ((error: RequestError) => void) | undefined;

  constructor(call: Call, state: History) {
    this.#call = call;
    this.#state = state;
    call.once("cancelled", () => this.#interrupt?.(cancelled()));
  }

  accepted(): void {
    const call = this.#call;
    if (call.cancelled) throw cancelled();
    const metadata = new Metadata();
    if (this.#state.historyId !== "") metadata.set(HISTORY_HEADER, this.#state.historyId);
    call.sendMetadata(metadata);
    const beat = (): void => {
      if (!call.cancelled && call.writableLength === 0) call.write(EMPTY);
    };
    beat();
    this.#heartbeat = setInterval(beat, apiBounds.physicalBackupHeartbeatMs).unref();
  }

  async write(data: Uint8Array, totalBytes: number): Promise<void> {
    clearInterval(this.#heartbeat);
    if (this.#call.cancelled) throw cancelled();
    await new Promise<void>((resolve, reject) => {
      this.#interrupt = reject;
      this.#call.write({ ...EMPTY, data, totalBytes: BigInt(totalBytes) }, () => resolve());
    });
  }

  close(): void {
    clearInterval(this.#heartbeat);
  }
}
