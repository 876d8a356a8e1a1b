import type { IncomingMessage } from "node:http";
import { RequestError } from "../../operations/errors.ts";

/**
 * Browsers drop cookies over 4,096 bytes and external tokens may be longer, so a token is split across
 * cookies. Three cookies leave space for other headers within Node.js's 16 KiB limit.
 */
const PART_BYTES_MAX = 4_000;
const PARTS_MAX = 3;

/**
 * The cookie that stores a user's token. Scripts cannot read it, and browsers send it only with same-site
 * requests. Its name identifies the cluster, since all ports of a host share their cookies. It sets no path,
 * so that it works behind a proxy that adds a path prefix.
 */
export class TokenCookie {
  /** The cookie name of each part. */
  readonly #names: readonly string[];

  constructor(clusterId: number) {
    const name = `quorate-${clusterId.toString(16).padStart(16, "0")}`;
    this.#names = Array.from({ length: PARTS_MAX }, (_, at) => (at === 0 ? name : `${name}-${at + 1}`));
  }

  /** The request's token; undefined if it is missing or malformed. */
  read({ headers }: IncomingMessage): string | undefined {
    return tokenIn(this.#names.map((name) => cookieIn(headers.cookie, name) ?? "").join(""));
  }

  /**
   * The headers that set the token as a session cookie, or clear it.
   * @throws RequestError if the token is too long.
   */
  write(token: string | undefined, { headers, socket }: IncomingMessage): string[] {
    const text = encodeURIComponent(token ?? "");
    const bytesMax = PARTS_MAX * PART_BYTES_MAX;
    if (text.length > bytesMax) {
      throw new RequestError(
        "TOO_LARGE",
        `the console accepts tokens of up to ${bytesMax} bytes: configure the issuer to omit some claims`,
      );
    }
    const isSecure = "encrypted" in socket || headers["x-forwarded-proto"] === "https";
    return this.#names.flatMap((name, at) => {
      const part = text.slice(at * PART_BYTES_MAX, (at + 1) * PART_BYTES_MAX);
      // Clear the leftover parts of an earlier token.
      if (part === "" && at > 0 && cookieIn(headers.cookie, name) === undefined) return [];
      return [
        `${name}=${part}`,
        "HttpOnly",
        "SameSite=Strict",
        ...(isSecure ? ["Secure"] : []),
        ...(part === "" ? ["Max-Age=0"] : []),
      ].join("; ");
    });
  }
}

function cookieIn(header: string | undefined, name: string): string | undefined {
  for (const part of (header ?? "").split(";")) {
    const at = part.indexOf("=");
    if (part.slice(0, at).trim() === name) return part.slice(at + 1).trim();
  }
  return undefined;
}

function tokenIn(text: string): string | undefined {
  try {
    const token = decodeURIComponent(text);
    return /^[\x21-\x7e]+$/.test(token) ? token : undefined;
  } catch {
    return undefined;
  }
}
