import { create, type JsonObject } from "@bufbuild/protobuf";
import { type Client, Metadata } from "@grpc/grpc-js";
import {
  ClusterService,
  codecOf,
  connectionProblem,
  LeaseService,
  type LeasesRequest,
  MemberSchema,
  ReportResponseSchema,
  StatusResponseSchema,
} from "@quorate/proto";
import type { Dialling } from "../../transport/dialling.js";
import { dialledClient } from "../../transport/peer-link.js";
import { messageJson, pathOfMethod, type Reader } from "./console-client.js";

/** Milliseconds that another node may take to answer. */
const ANSWER_MS = 1_500;

/** Asks the other members how they are, at their client endpoints, over connections that are kept. */
export class Survey {
  readonly #dialling: Dialling;
  readonly #clients = new Map<string, Client>();

  constructor(dialling: Dialling) {
    this.#dialling = dialling;
  }

  /**
   * All members with their status, and the `reports` that the caller would be given. This node, called
   * `own`, answers for itself.
   */
  async take(
    own: string,
    token: string | undefined,
    reader: Reader,
    reports: "all" | "own" | "none",
  ): Promise<JsonObject> {
    const { members } = await reader.call(ClusterService.method.members, {});
    this.#forget(new Set(members.map(({ clientEndpoint }) => clientEndpoint)));
    const nodes = await Promise.all(
      members.map(async (member): Promise<JsonObject> => {
        const endpoint = member.clientEndpoint;
        const described = messageJson(MemberSchema, member);
        if (endpoint === "") return { ...described, problem: "it has never joined" };
        const node = member.name === own ? reader : this.#remote(endpoint, token);
        const [status, report] = await Promise.allSettled([
          node.call(ClusterService.method.status, {}),
          reports === "all" || (reports === "own" && member.name === own)
            ? node.call(ClusterService.method.report, {})
            : undefined,
        ]);
        return {
          ...described,
          ...(status.status === "fulfilled"
            ? { status: messageJson(StatusResponseSchema, status.value) }
            : { problem: connectionProblem(messageOf(status.reason)) }),
          ...(report.status === "fulfilled" && report.value !== undefined
            ? { report: messageJson(ReportResponseSchema, report.value) }
            : {}),
        };
      }),
    );
    return { own, nodes };
  }

  /** The client addresses of the sessions in one page of leases. Each node knows those that it serves. */
  async clients(
    own: string,
    token: string | undefined,
    reader: Reader,
    page: LeasesRequest,
  ): Promise<ReadonlyMap<bigint, string>> {
    const { members } = await reader.call(ClusterService.method.members, {});
    const pages = await Promise.all(
      members.map(async ({ name, clientEndpoint }) => {
        if (clientEndpoint === "") return [];
        const node = name === own ? reader : this.#remote(clientEndpoint, token);
        // The sessions of an unreachable node get no address.
        return await node.call(LeaseService.method.leases, page).then(
          ({ leases }) => leases,
          () => [],
        );
      }),
    );
    return new Map(
      pages.flat().flatMap(({ leaseId, address }) => (address === "" ? [] : [[leaseId, address] as const])),
    );
  }

  close(): void {
    this.#forget(new Set());
  }

  #forget(kept: ReadonlySet<string>): void {
    for (const [endpoint, client] of this.#clients) {
      if (kept.has(endpoint)) continue;
      client.close();
      this.#clients.delete(endpoint);
    }
  }

  /** Makes calls of the protocol at another node. */
  #remote(endpoint: string, token: string | undefined): Pick<Reader, "call"> {
    const client = this.#clients.get(endpoint) ?? dialledClient(endpoint, this.#dialling);
    this.#clients.set(endpoint, client);
    const metadata = new Metadata();
    if (token !== undefined) metadata.set("authorization", `Bearer ${token}`);
    return {
      call: (desc, request) =>
        new Promise((resolve, reject) => {
          client.makeUnaryRequest(
            pathOfMethod(desc),
            codecOf(desc.input).encode,
            codecOf(desc.output).decode,
            create(desc.input, request),
            metadata,
            { deadline: Date.now() + ANSWER_MS },
            (error, response) => (response === undefined ? reject(error) : resolve(response)),
          );
        }),
    };
  }
}

function messageOf(reason: unknown): string {
  if (typeof reason === "object" && reason !== null && "details" in reason) return String(reason.details);
  return reason instanceof Error ? reason.message : String(reason);
}
