/** The process that opened a session. Each field may be missing or empty. */
export interface ClientDescription {
  readonly application?: string;
  readonly host?: string;
  readonly pid?: number;
}

/** Formats a client as `billing on web-3 (PID 4711)`; "" if there is none. */
export function formatClient({ application, host, pid }: ClientDescription = {}): string {
  return [application, host && `on ${host}`, pid && `(PID ${pid})`].filter(Boolean).join(" ");
}
