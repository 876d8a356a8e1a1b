import type { Message } from "@bufbuild/protobuf";
import type { GrpcMethod } from "#proto";
import { timed } from "./loop.ts";
import { type Scenario, STREAMS_MAX } from "./scenario.ts";
import { UnaryConnection } from "./unary-connection.ts";

/**
 * Makes unary calls without a client library, so that only the servers are measured. `requestOf` receives the
 * call's sequence number. Fails if a response is shorter than `bytesMin`.
 */
export function bareCalls<Request extends Message>(
  { path, requestSerialize }: Pick<GrpcMethod<Request>, "path" | "requestSerialize">,
  requestOf: (call: number) => Request,
  { bytesMin = 1, callsPerConnection = STREAMS_MAX } = {},
): Scenario {
  return async ({ leader, access }, size) => {
    const connections = Array.from(
      { length: Math.ceil(size / callsPerConnection) },
      () => new UnaryConnection(leader, path, access),
    );
    let calls = 0;
    return {
      workers: size,
      work: timed(async (worker) => {
        const bytes = await connections[worker % connections.length]?.call(
          requestSerialize(requestOf(calls++)),
        );
        if ((bytes ?? 0) < bytesMin) throw new Error(`${path} responded with only ${bytes} bytes`);
      }),
      close: () => {
        for (const each of connections) each.close();
      },
    };
  };
}
