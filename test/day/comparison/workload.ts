/** Each role runs in its own process. */
export const roles = ["workers", "distant", "paused", "idle"] as const;
export type Role = (typeof roles)[number];

/** The number of clients in each role. Every client has one watch. */
export const CLIENTS: Readonly<Record<Role, number>> = { workers: 4, distant: 1, paused: 1, idle: 100 };

/** The only path that the clients have permissions for. */
export const PREFIX = "/day";
/** The key that is written to check that every watch still delivers. */
export const MARKER = `${PREFIX}/marker`;

/** The argument of clients.ts. */
export interface ClientSettings {
  readonly role: Role;
  readonly checkout: string;
  readonly endpoints: readonly string[];
  readonly ca: string;
  readonly token: string;
  readonly ttlMs: number;
}

/** A message from clients.ts. */
export type ClientReport =
  | { readonly kind: "marker"; readonly revision: number }
  | { readonly kind: "successful calls" }
  | { readonly kind: "failed calls" | "lost locks"; readonly reason: string };
