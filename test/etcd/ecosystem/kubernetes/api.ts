import { Agent, type RequestOptions, request } from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

/** Milliseconds for which a call is retried. */
const INSIST_MS = 90_000;

/** The fields of a Kubernetes object that the trials use. */
export interface KubernetesObject {
  readonly metadata: { readonly name: string; readonly resourceVersion?: string; readonly uid?: string };
  readonly data?: Readonly<Record<string, string>>;
}

export interface List {
  readonly metadata: {
    readonly resourceVersion: string;
    readonly continue?: string;
    readonly remainingItemCount?: number;
  };
  readonly items: readonly KubernetesObject[];
}

export interface WatchEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
  readonly object: KubernetesObject;
}

/** An error response from the API server. */
export class ApiError extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(`${status}: ${text.slice(0, 300)}`);
    this.status = status;
  }
}

/** An HTTP client for a Kubernetes API server. */
export class Api {
  readonly #options: RequestOptions;

  /** `ca` is the API server's self-signed certificate. */
  constructor(port: number, ca: string, token: string) {
    const agent = new Agent({ keepAlive: true, ca });
    this.#options = { agent, host: "127.0.0.1", port, headers: { authorization: `Bearer ${token}` } };
  }

  /**
   * Sends a request without retries. `type` is the media type of the request body or, if there is no body, of
   * the response.
   * @throws ApiError
   */
  async call<Answer>(
    method: string,
    path: string,
    body?: object,
    type = "application/json",
  ): Promise<Answer> {
    const headers = { ...this.#options.headers, [body === undefined ? "accept" : "content-type"]: type };
    return await new Promise((resolve, reject) => {
      const call = request({ ...this.#options, method, path, headers, timeout: 60_000 }, (response) => {
        const parts: Buffer[] = [];
        response.on("data", (part: Buffer) => parts.push(part));
        response.on("error", reject);
        response.on("end", () => {
          const text = Buffer.concat(parts).toString();
          const status = response.statusCode ?? 0;
          if (status >= 400) reject(new ApiError(status, text));
          else resolve((text.startsWith("{") ? JSON.parse(text) : text) as Answer);
        });
      });
      call.on("timeout", () => call.destroy(new Error(`no answer to ${method} ${path}`)));
      call.on("error", reject);
      call.end(body === undefined ? undefined : JSON.stringify(body));
    });
  }

  /**
   * Retries a call while the server is unavailable, as Kubernetes clients do. A create whose earlier attempt
   * succeeded is not an error.
   * @throws ApiError
   */
  async insist<Answer>(method: string, path: string, body?: object, type?: string): Promise<Answer> {
    const untilMs = performance.now() + INSIST_MS;
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.call(method, path, body, type);
      } catch (error) {
        const status = error instanceof ApiError ? error.status : 503;
        if (status === 409 && tries > 1 && method === "POST") return {} as Answer;
        if ((status < 500 && status !== 429) || performance.now() > untilMs) throw error;
        await sleep(200);
      }
    }
  }

  /** Lists only the metadata of all objects at a path. */
  async listMetadata(path: string): Promise<List> {
    const type = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
    return await this.insist("GET", path, undefined, type);
  }

  /** Applies `change` as a merge patch, leaving other fields unchanged. */
  async merge(path: string, change: object): Promise<KubernetesObject> {
    return await this.insist("PATCH", path, change, "application/merge-patch+json");
  }

  /**
   * Reports each event after a revision until the returned function is called. Resumes the watch whenever the
   * server closes it.
   */
  follow(path: string, revision: string, seen: (event: WatchEvent) => void): () => void {
    let last = revision;
    let isOver = false;
    let end = (): void => undefined;
    const begin = (): void => {
      if (isOver) return;
      const query = `watch=1&allowWatchBookmarks=true&resourceVersion=${last}`;
      end = this.#watch(
        `${path}?${query}`,
        (event) => {
          last = event.object.metadata.resourceVersion ?? last;
          if (event.type !== "BOOKMARK") seen(event);
        },
        () => setTimeout(begin, 200),
      );
    };
    begin();
    return () => {
      isOver = true;
      end();
    };
  }

  #watch(path: string, seen: (event: WatchEvent) => void, ended: () => void): () => void {
    const call = request({ ...this.#options, method: "GET", path }, (response) => {
      if (response.statusCode === 200) {
        const lines = createInterface(response);
        lines.on("line", (line) => seen(JSON.parse(line) as WatchEvent));
        lines.on("error", () => undefined);
      } else response.resume();
    });
    call.on("error", () => undefined);
    call.on("close", ended);
    call.end();
    return () => void call.destroy();
  }
}
