import { type ServiceError, status } from "@grpc/grpc-js";
import { metadataNames } from "#proto";
import {
  Compacted,
  FutureRevision,
  Internal,
  LeaseNotFound,
  NoQuorum,
  OutcomeUnknown,
  Overloaded,
  type QuorateError,
  SessionExpired,
  SpaceExceeded,
} from "#sdk";

/** Errors that etcd clients recognize by their message. Each guarantees that the request had no effect. */
const rejections: Readonly<Record<string, (text: string) => QuorateError>> = {
  "etcdserver: mvcc: required revision has been compacted": (text) => new Compacted(text, 0),
  "etcdserver: mvcc: required revision is a future revision": (text) => new FutureRevision(text, 0),
  "etcdserver: mvcc: database space exceeded": (text) => new SpaceExceeded(text),
  "etcdserver: requested lease not found": (text) => new LeaseNotFound(text),
  "etcdserver: no leader": (text) => new NoQuorum(text),
  "etcdserver: too many requests": (text) => new Overloaded(text),
};

/** Status codes that leave the outcome of a request unknown. */
const undecided: ReadonlySet<status> = new Set([
  status.UNAVAILABLE,
  status.DEADLINE_EXCEEDED,
  status.CANCELLED,
]);

/**
 * Converts an etcd error to the equivalent SDK error, so that the checkers treat both APIs alike. An error
 * that a correct client should never receive becomes `Internal`, which violates the CODE invariant.
 */
export function toQuorateError({ code, details, metadata }: ServiceError): QuorateError {
  const rejection = rejections[details];
  if (rejection !== undefined) return rejection(details);
  if (undecided.has(code)) return new OutcomeUnknown(details);
  const [name] = metadata.get(metadataNames.error);
  if (name === "SESSION_EXPIRED" || details.startsWith("election: ")) return new SessionExpired(details);
  return new Internal(`status ${code}: ${details}`);
}
