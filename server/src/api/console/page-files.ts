import { createHash } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { packageFile } from "#common/package-files";

const types: Readonly<Record<string, string>> = {
  html: "text/html; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  css: "text/css; charset=utf-8",
  svg: "image/svg+xml",
};

/** The content security policy: only same-origin resources, and no markup built from strings. */
const policy = [
  "default-src 'none'",
  ...["script-src 'self'", "style-src 'self'", "img-src 'self'", "connect-src 'self'"],
  ...["base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'"],
  ...["require-trusted-types-for 'script'", "trusted-types 'none'"],
].join("; ");

interface PageFile {
  readonly type: string;
  readonly bytes: Buffer;
  readonly compressed: Buffer;
  readonly tag: string;
}

/** The console's static files, loaded on first request. */
export class PageFiles {
  #files: Promise<ReadonlyMap<string, PageFile>> | undefined;

  /** Serves the named file; "" is the page itself. Resolves to false if there is no such file. */
  async serve(name: string, request: IncomingMessage, response: ServerResponse): Promise<boolean> {
    this.#files ??= readFiles();
    const file = (await this.#files).get(name || "index.html");
    if (file === undefined) return false;
    const headers = {
      "content-security-policy": policy,
      "content-type": file.type,
      "x-content-type-options": "nosniff",
      "referrer-policy": "no-referrer",
      "cross-origin-resource-policy": "same-origin",
      "cross-origin-opener-policy": "same-origin",
      "cache-control": "no-cache",
      etag: file.tag,
      vary: "accept-encoding",
    };
    if (request.headers["if-none-match"] === file.tag) {
      response.writeHead(304, headers).end();
      return true;
    }
    const isPacked = /\bgzip\b/.test(String(request.headers["accept-encoding"]));
    const body = isPacked ? file.compressed : file.bytes;
    response.writeHead(200, {
      ...headers,
      ...(isPacked ? { "content-encoding": "gzip" } : {}),
      "content-length": body.length,
    });
    response.end(request.method === "HEAD" ? undefined : body);
    return true;
  }
}

/** A server that runs from its sources has the page only after `npm run build`. */
async function readFiles(): Promise<ReadonlyMap<string, PageFile>> {
  const folder = packageFile("dist/server/console");
  const names = await readdir(folder).catch(() => []);
  const files = names.flatMap((name) => {
    const type = types[name.slice(name.lastIndexOf(".") + 1)];
    return type === undefined ? [] : [readPageFile(join(folder, name), name, type)];
  });
  return new Map(await Promise.all(files));
}

async function readPageFile(
  path: string,
  name: string,
  type: string,
): Promise<readonly [name: string, file: PageFile]> {
  const bytes = await readFile(path);
  const tag = `"${createHash("sha256").update(bytes).digest("base64url")}"`;
  return [name, { type, bytes, compressed: await promisify(gzip)(bytes), tag }];
}
