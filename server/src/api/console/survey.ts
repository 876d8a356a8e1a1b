import { fromBinary, fromJson, type JsonObject, toBinary, toJson } from "@bufbuild/protobuf";
import { type Client, Metadata } from "@grpc/grpc-js";
import { connectionProblem } from "@quorate/proto";
import type { Dialling } from "../../transport/dialling.js";
import { dialledClient } from "../../transport/peer-link.js";
import { type Ask, objectsIn, textIn } from "./ask.js";
import { protocolCall } from "./protocol-calls.js";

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
    ask: Ask,
    reports: "all" | "own" | "none",
  ): Promise<JsonObject> {
    const members = objectsIn((await ask("Cluster/members", {})).members);
    this.#forget(new Set(members.map(({ clientEndpoint }) => textIn(clientEndpoint))));
    const nodes = await Promise.all(
      members.map(async (member): Promise<JsonObject> => {
        const endpoint = textIn(member.clientEndpoint);
        if (endpoint === "") return { ...member, problem: "it has never joined" };
        const asked = member.name === own ? ask : this.#askAt(endpoint, token);
        const [status, report] = await Promise.allSettled([
          asked("Cluster/status", {}),
          reports === "all" || (reports === "own" && member.name === own)
            ? asked("Cluster/report", {})
            : undefined,
        ]);
        return {
          ...member,
          ...(status.status === "fulfilled"
            ? { status: status.value }
            : { problem: connectionProblem(messageOf(status.reason)) }),
          ...(report.status === "fulfilled" && report.value !== undefined ? { report: report.value } : {}),
        };
      }),
    );
    return { own, nodes };
  }

  /**
   * The clients of sessions, by session: each node knows those that it serves. Asks for the leases after the
   * id `after`.
   */
  async clients(
    own: string,
    token: string | undefined,
    ask: Ask,
    after: string,
    limit: number,
  ): Promise<ReadonlyMap<string, string>> {
    const members = objectsIn((await ask("Cluster/members", {})).members);
    const answers = await Promise.all(
      members.map(async ({ name, clientEndpoint }) => {
        const endpoint = textIn(clientEndpoint);
        if (endpoint === "") return {};
        const asked = name === own ? ask : this.#askAt(endpoint, token);
        // What a node that is away would say is missing.
        return await asked("Lease/leases", { after, limit }).catch((): JsonObject => ({}));
      }),
    );
    const leases = answers.flatMap((answer) => objectsIn(answer.leases));
    return new Map(
      leases.flatMap(({ leaseId, address }) =>
        address === undefined ? [] : [[textIn(leaseId), textIn(address)] as const],
      ),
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
  #askAt(endpoint: string, token: string | undefined): Ask {
    const client = this.#clients.get(endpoint) ?? dialledClient(endpoint, this.#dialling);
    this.#clients.set(endpoint, client);
    const metadata = new Metadata();
    if (token !== undefined) metadata.set("authorization", `Bearer ${token}`);
    return (name, request) => {
      const call = protocolCall(name);
      if (call === undefined) return Promise.reject(new Error(`the console has no call ${name}`));
      const { path, input, output } = call;
      return new Promise((resolve, reject) => {
        client.makeUnaryRequest<JsonObject, JsonObject>(
          path,
          (given) => Buffer.from(toBinary(input, fromJson(input, given))),
          (bytes) => toJson(output, fromBinary(output, bytes)) as JsonObject,
          request,
          metadata,
          { deadline: Date.now() + ANSWER_MS },
          (error, answer) => (answer === undefined ? reject(error) : resolve(answer)),
        );
      });
    };
  }
}

function messageOf(reason: unknown): string {
  if (typeof reason === "object" && reason !== null && "details" in reason) return String(reason.details);
  return reason instanceof Error ? reason.message : String(reason);
}
