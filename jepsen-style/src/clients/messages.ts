import type { Completion, Invoke } from "../workloads/workload.ts";
import type { ClientOptions } from "./client.ts";

/** A request to a client process: open a client, perform an operation, or close the client. */
export type ChildRequest = { readonly client: number } & (
  | { readonly kind: "open"; readonly workload: string; readonly options: ClientOptions }
  | { readonly kind: "perform"; readonly invoke: Invoke }
  | { readonly kind: "close" }
);

/** The response to a request. Each client handles one request at a time. */
export type ChildResponse = { readonly client: number } & (
  | { readonly kind: "opened" | "closed" }
  /** The client could not open a session. */
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "performed"; readonly completion: Completion; readonly isOver: boolean }
);
