import { grpcServiceDefinition, type Operation, type SessionRequest, SessionService } from "#proto";

const { requestSerialize: encode } = grpcServiceDefinition(SessionService).connect;

/**
 * Encodes a message for the session stream. Operations that cannot be encoded are omitted and reported.
 * Otherwise they would break this stream and each replacement, failing all other operations.
 */
export function encodeRequest(
  request: SessionRequest,
  onUnsendable: (operation: Operation, cause: unknown) => void,
): Buffer {
  try {
    return encode(request);
  } catch {
    const operations = request.operations.filter((operation) => {
      try {
        encode({
          $typeName: "quorate.v1.SessionRequest",
          lowestPending: 0n,
          operations: [operation],
          close: false,
        });
        return true;
      } catch (cause) {
        onUnsendable(operation, cause);
        return false;
      }
    });
    return encode({ ...request, operations });
  }
}
