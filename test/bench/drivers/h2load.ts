import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Message } from "@bufbuild/protobuf";
import type { GrpcMethod } from "@quorate/proto";
import { cases } from "../comparison/cases.js";
import { framed } from "../load/framing.js";
import type { Way } from "./driver.js";

/** Maximum streams per connection, as h2load's documentation advises. */
export const STREAMS_MAX = 50;

/**
 * Driven by h2load, which is written in C and costs less than any client library. It sends the same message
 * over and over, to the method and to any further paths in turn.
 */
export function h2load<Request extends Message>(
  { path, requestSerialize }: Pick<GrpcMethod<Request>, "path" | "requestSerialize">,
  request: Request,
  furtherPaths: readonly string[] = [],
): Way {
  return {
    client: "h2load",
    load: ({ scenario, leader, size, warmUpMs, measuredMs, dir }) => {
      const [body, log] = [join(dir, "body"), join(dir, "log")];
      rmSync(log, { force: true });
      writeFileSync(body, framed(requestSerialize(request)));
      const connections = cases[scenario].unit === "connections" ? size : Math.ceil(size / STREAMS_MAX);
      return {
        command: [
          "h2load",
          ...["--duration", `${measuredMs}ms`, "--warm-up-time", `${warmUpMs}ms`, "--threads", "1"],
          ...["--clients", String(connections)],
          ...["--max-concurrent-streams", String(Math.ceil(size / connections))],
          ...["--header", "content-type: application/grpc", "--header", "te: trailers"],
          ...["--data", body, "--log-file", log],
          ...[path, ...furtherPaths].map((each) => `http://${leader}${each}`),
        ],
        begins: "Main benchmark duration is started",
        ends: "Main benchmark duration is over",
        micros: () => {
          return readFileSync(log, "utf8")
            .split("\n")
            .flatMap((line) => {
              const [, status, micros] = line.split("\t");
              return status === "200" ? Number(micros) : [];
            });
        },
      };
    },
  };
}
