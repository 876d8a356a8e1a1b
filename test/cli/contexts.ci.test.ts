import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type handleUnaryCall, Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  ClusterService,
  type GetRequest,
  type GetResponse,
  grpcServiceDefinition,
  KVService,
  type MembersRequest,
  type MembersResponse,
  metadataNames,
} from "#proto";
import { cli } from "./cli-run.ts";

/** A server that rejects every request, and records the tokens it receives. */
class Listener {
  readonly tokens: unknown[] = [];
  readonly #server = new Server();
  /** The endpoints that the server reports as members. */
  members: readonly string[] = [];
  endpoint = "";

  async start(): Promise<this> {
    const get: handleUnaryCall<GetRequest, GetResponse> = ({ metadata }, reply) => {
      this.tokens.push(metadata.get("authorization")[0]);
      // A non-retryable error, so that no call is still in flight when the next command starts.
      const refusal = new Metadata();
      refusal.set(metadataNames.error, "UNAUTHENTICATED");
      reply({ code: status.UNAUTHENTICATED, details: "who are you", metadata: refusal });
    };
    const members: handleUnaryCall<MembersRequest, MembersResponse> = (_, reply) =>
      reply(null, {
        $typeName: "quorate.v1.MembersResponse",
        members: this.members.map((clientEndpoint, at) => ({
          $typeName: "quorate.v1.Member",
          memberId: BigInt(at + 1),
          name: `n${at}`,
          peerAddress: "p:1",
          clientEndpoint,
          learner: false,
          leader: at === 0,
          format: 1,
          zone: "",
          leaderPriority: 0,
        })),
      });
    this.#server.addService(grpcServiceDefinition(KVService), { get });
    this.#server.addService(grpcServiceDefinition(ClusterService), { members });
    const port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      );
    });
    this.endpoint = `127.0.0.1:${port}`;
    return this;
  }

  stop(): void {
    this.#server.forceShutdown();
  }
}

let own: Listener;
let other: Listener;
let folder: string;
let env: Record<string, string>;

beforeAll(async () => {
  [own, other] = await Promise.all([new Listener().start(), new Listener().start()]);
  folder = mkdtempSync(join(tmpdir(), "quorate-contexts-"));
  env = { QUORATE_CONTEXTS: join(folder, "contexts.json") };
  const set = ["context", "set", "production", "--endpoints", own.endpoint, "--token", "secret"];
  expect(await cli(set, { env })).toMatchObject({ code: 0 });
  expect(await cli(["context", "use", "production"], { env })).toMatchObject({ code: 0 });
});

afterAll(() => {
  own.stop();
  other.stop();
  rmSync(folder, { recursive: true });
});

/** Runs `get`, and returns the tokens that `listener` received and the command's output. */
async function sent(
  listener: Listener,
  ...options: readonly string[]
): Promise<{ readonly tokens: readonly unknown[]; readonly stderr: string }> {
  listener.tokens.length = 0;
  const { stderr } = await cli(["get", "/a", "--timeout", "60s", ...options], { env });
  expect(listener.tokens.length).toBeGreaterThan(0);
  return { tokens: [...new Set(listener.tokens)], stderr };
}

it("sends a context's token only to its endpoints and cluster members, unless --context is explicit", async () => {
  const elsewhere = ["--endpoints", other.endpoint];
  own.members = [own.endpoint];
  expect(await sent(own)).toMatchObject({ tokens: ["Bearer secret"] });
  const { tokens, stderr } = await sent(other, ...elsewhere);
  expect(tokens).toEqual([undefined]);
  expect(stderr).toContain(
    `--token of the context production was not used, because ${other.endpoint} is not a known endpoint of its cluster: pass --context production`,
  );
  // A foreign server's own member list must not be trusted.
  other.members = [own.endpoint, other.endpoint];
  expect(await sent(other, ...elsewhere)).toMatchObject({ tokens: [undefined] });
  expect(await sent(other, ...elsewhere, "--context", "production")).toMatchObject({
    tokens: ["Bearer secret"],
  });
  expect(await sent(other, ...elsewhere, "--token", "mine")).toMatchObject({ tokens: ["Bearer mine"] });
  own.members = [own.endpoint, other.endpoint];
  expect(await sent(other, ...elsewhere)).toMatchObject({ tokens: ["Bearer secret"] });
});

it("changes only the given options of a context, and removes those in --unset", async () => {
  const set = async (...options: string[]) => {
    const { code, stdout, stderr } = await cli(["context", "set", "staging", ...options], { env });
    expect(stdout + stderr).not.toContain("secret");
    return code;
  };
  const saved = async () =>
    JSON.parse((await cli(["context", "list", "-o", "json"], { env })).stdout).contexts.staging;
  expect(await set("--endpoints", own.endpoint, "--token", "secret", "--tls-ca", "system")).toBe(0);
  expect(await set("--timeout", "9s")).toBe(0);
  expect((await cli(["context", "set", "stagin", "--unset", "token"], { env })).code).toBe(1);
  const all = { endpoints: own.endpoint, token: "(hidden)", "tls-ca": "system", timeout: "9s" };
  expect(await saved()).toEqual(all);
  expect([await set("--tls", "off"), await set("--unset", "tokn")]).toEqual([2, 2]);
  expect(await saved()).toEqual(all);
  expect(await set("--tls", "off", "--unset", "tls-ca", "--unset", "token")).toBe(0);
  expect(await saved()).toEqual({ endpoints: own.endpoint, timeout: "9s", tls: "off" });
});
