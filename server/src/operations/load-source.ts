import { unescape as percentDecoded } from "node:querystring";
import type { Caller } from "./auth/callers.ts";
import { operationBounds } from "./bounds.ts";

/** Whom a call's load is attributed to: an application of a user or, if it has no name, its host. */
export class LoadSource {
  readonly user: string;
  /** "" if the client reports none. */
  readonly application: string;
  /** The same for all clients that are counted together. */
  readonly key: string;
  readonly #address: string;

  /** `address` is host:port of the client. `application` must be printable. */
  constructor(user: string, address: string, application = "") {
    this.user = user;
    this.application = application;
    this.#address = address;
    this.key = application === "" ? `${user}\n\n${this.host}` : `${user}\n${application}`;
  }

  /** gRPC writes an IPv6 address without brackets, so the port is whatever follows the last colon. */
  get host(): string {
    return this.#address.slice(0, Math.max(0, this.#address.lastIndexOf(":")));
  }
}

/** Adds the application that a call's `user-agent` header names. */
export function withApplication(caller: Caller, userAgent: string | undefined): Caller {
  return { ...caller, application: applicationIn(userAgent) };
}

/**
 * Returns the application's name in a `user-agent` header, or "". It is the first word, percent-encoded. A
 * word with a version, such as `grpc-go/1.60`, names a library, which many applications share.
 */
export function applicationIn(userAgent: string | undefined): string {
  const [, word] = /^([^\s/]+)(?:\s|$)/.exec(userAgent ?? "") ?? [];
  if (word === undefined) return "";
  const isPlain = word.length <= operationBounds.clientInfoCharactersMax && /^[\w.-]+$/.test(word);
  return isPlain ? word : printableName(percentDecoded(word));
}

/** Truncates a name that a client reports, and replaces control characters, because terminals print it. */
export function printableName(text: string): string {
  const { clientInfoCharactersMax: max } = operationBounds;
  return Array.from(text.slice(0, 2 * max))
    .slice(0, max)
    .join("")
    .replace(/\p{Cc}/gu, "?");
}
