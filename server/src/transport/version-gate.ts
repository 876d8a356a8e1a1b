import { create } from "@bufbuild/protobuf";
import { status } from "@grpc/grpc-js";
import { levelOf } from "@quorate/common/feature-levels";
import { grpcServiceDefinition, hostOf, InspectRequestSchema, PeerService } from "@quorate/proto";
import { idText } from "../raft/index.js";
import { withHost } from "./dial-targets.js";
import type { Dialling } from "./dialling.js";
import { type Caller, handshakeMetadata, type PeerRejection } from "./handshake.js";
import { callOnce } from "./peer-channel.js";
import type { PeerLink } from "./peer-link.js";

const { inspect: method } = grpcServiceDefinition(PeerService);

/** The timeout for a caller's status, in milliseconds. It allows for a busy node that has just started. */
const STATUS_MAX_MS = 3_000;

/** The dependencies of `VersionGate`. */
export interface VersionGateParts {
  /** The feature level that the cluster has recorded. */
  readonly level: () => number;
  readonly link: (peer: number) => Pick<PeerLink, "address" | "target" | "handshake"> | undefined;
  readonly dialling: Dialling;
}

/**
 * Keeps version 0.2 out of a cluster whose level it lacks. That version opens the directory, and if peers
 * accepted it, it would report ready and then disown the directory. Its handshake does not differ from that
 * of 0.3, so the gate requests the caller's status, once for each process.
 *
 * Invariant: only a version that the member has reported rejects it. A caller that cannot be reached is
 * admitted, because it may be needed for a quorum.
 */
export class VersionGate {
  readonly #parts: VersionGateParts;
  /** The version of the latest process that has called, for each link. */
  readonly #versions = new WeakMap<object, { nonce: string | undefined; version: Promise<string> }>();

  constructor(parts: VersionGateParts) {
    this.#parts = parts;
  }

  /** Resolves to a rejection if the caller is too old. `source` is its IP address and port. */
  async check(
    { id, lineage }: Pick<Caller, "id" | "lineage">,
    source: string,
  ): Promise<PeerRejection | undefined> {
    const level = this.#parts.level();
    const link = this.#parts.link(id);
    if (level <= levelOf("recordedLevel") || link === undefined) return undefined;
    let known = this.#versions.get(link);
    if (known === undefined || known.nonce !== lineage?.nonce) {
      const { address, handshake } = link;
      const call = { method, request: create(InspectRequestSchema), timeoutMs: STATUS_MAX_MS };
      // DNS may not have the new IP address of a restarted container yet. Other nodes reject the handshake.
      const responses = [...new Set([link.target, withHost(address, hostOf(source))])].map((target) =>
        callOnce(address, this.#parts.dialling, { ...call, target, metadata: handshakeMetadata(handshake) }),
      );
      const version = Promise.any(responses).then(
        (response) => response.status?.version ?? "",
        () => "",
      );
      known = { nonce: lineage?.nonce, version };
      this.#versions.set(link, known);
    }
    const version = await known.version;
    if (!version.startsWith("0.2.")) return undefined;
    return {
      code: status.FAILED_PRECONDITION,
      details: `member ${idText(id)} runs version ${version}, which is too old for this cluster: feature level ${level} requires 0.3.0 or later. Start that version on the same data directory, which is intact`,
    };
  }
}
