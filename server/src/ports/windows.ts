import type { Server } from "@grpc/grpc-js";
import { eachSession } from "./sessions.js";

/**
 * Sets the HTTP/2 flow control window of each connection and stream. With the default of 64 KiB, a megabyte
 * takes sixteen round trips. gRPC clients have the option `grpc-node.flow_control_window`, but servers have
 * none yet.
 */
export function widenWindows(server: Server, bytes: number): void {
  eachSession(server, (session) => {
    session.settings({ initialWindowSize: bytes });
    session.setLocalWindowSize(bytes);
  });
}
