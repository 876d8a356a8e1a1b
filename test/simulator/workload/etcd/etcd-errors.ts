import { type ServiceError, status } from "@grpc/grpc-js";
import { metadataNames } from "@quorate/proto";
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
} from "@quorate/sdk";

/** The errors that etcd's clients recognize by their text. After one of them, a request has had no effect. */
const rejections: Readonly<Record<string, (text: string) => QuorateError>> = {
  "etcdserver: mvcc: required revision has been compacted": (text) => new Compacted(text, 0),
  "etcdserver: mvcc: required revision is a future revision": (text) => new FutureRevision(text, 0),
  "etcdserver: mvcc: database space exceeded": (text) => new SpaceExceeded(text),
  "etcdserver: requested lease not found": (text) => new LeaseNotFound(text),
  "etcdserver: no leader": (text) => new NoQuorum(text),
  "etcdserver: too many requests": (text) => new Overloaded(text),
};

/** After these statuses, a request may or may not take effect. */
const undecided: ReadonlySet<status> = new Set([
  status.UNAVAILABLE,
  status.DEADLINE_EXCEEDED,
  status.CANCELLED,
]);

/**
 * Converts the failure of an etcd call to the SDK's error of the same meaning, so that the checkers judge
 * both APIs alike. A failure that no correct client should see becomes `Internal`, which violates CODE.
 */
export function toQuorateError({ code, details, metadata }: ServiceError): QuorateError {
  const rejection = rejections[details];
  if (rejection !== undefined) return rejection(details);
  if (undecided.has(code)) return new OutcomeUnknown(details);
  const [name] = metadata.get(metadataNames.error);
  if (name === "SESSION_EXPIRED" || details.startsWith("election: ")) return new SessionExpired(details);
  return new Internal(`status ${code}: ${details}`);
}
