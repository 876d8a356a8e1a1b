import { ClusterService, grpcServiceDefinition, type StatusResponse } from "#proto";
import { bounds } from "../bounds.ts";
import type { UnaryRunner } from "../calls/unary-runner.ts";
import type { EndpointPool } from "../endpoints/endpoint-pool.ts";
import type { CallOptions } from "../process/call-options.ts";
import type { AuditOptions, AuditPage } from "./audit-page.ts";
import type { Cluster, LogLevel, RaiseRevisionOptions, SnapshotPiece, TimelineMark } from "./cluster.ts";
import { ClusterClock } from "./cluster-clock.ts";
import { type ImportBatch, importRequest } from "./import-batch.ts";
import { type Member, memberOf } from "./member.ts";
import { MemberRefresh } from "./member-refresh.ts";
import { type NodeReport, nodeReport } from "./node-report.ts";
import { type NodeStatus, nodeStatus } from "./node-status.ts";
import { type SurveyedMember, type SurveyOptions, surveyedMember } from "./surveyed-member.ts";

const service = grpcServiceDefinition(ClusterService);

/** Implements {@link Cluster} with unary requests to any available node. Arguments are already validated. */
export class ClusterClient implements Cluster {
  readonly #unary: UnaryRunner;
  readonly #pool: EndpointPool;

  readonly #refresh = new MemberRefresh((endpoint) =>
    this.#list({ timeoutMs: 2 * bounds.silenceTimeoutMs }, endpoint),
  );

  readonly clock = new ClusterClock(async () => {
    const { timeMs } = await this.#status(undefined, { timeoutMs: 2 * bounds.silenceTimeoutMs });
    return Number(timeMs);
  });

  constructor(unary: UnaryRunner, pool: EndpointPool) {
    this.#unary = unary;
    this.#pool = pool;
  }

  /**
   * Called when a node responds to a client without a connected session. May refresh the member list from
   * that node.
   */
  served(endpoint: string): void {
    if (this.#pool.learnsEndpoints)
      this.#refresh.served(endpoint, performance.now(), this.#pool.waits().factor);
  }

  async status(endpoint: string | undefined, options: CallOptions): Promise<NodeStatus> {
    return nodeStatus(await this.#status(endpoint, options));
  }

  #status(endpoint: string | undefined, options: CallOptions): Promise<StatusResponse> {
    const call = {
      method: service.status,
      request: { $typeName: "quorate.v1.StatusRequest" as const },
      mutation: false,
      // Accept any history ID, so that a node of a different cluster can be inspected too.
      unbound: true,
    };
    return this.#unary.call(call, options, endpoint);
  }

  async report(endpoint: string | undefined, options: CallOptions): Promise<NodeReport> {
    const call = {
      method: service.report,
      request: { $typeName: "quorate.v1.ReportRequest" as const },
      mutation: false,
      unbound: true,
    };
    return nodeReport(await this.#unary.call(call, options, endpoint));
  }

  async survey(
    endpoint: string | undefined,
    { detailed = false, ...options }: SurveyOptions,
  ): Promise<SurveyedMember[]> {
    const request = { $typeName: "quorate.v1.SurveyRequest" as const, detailed };
    const call = { method: service.survey, request, mutation: false, unbound: true };
    return (await this.#unary.call(call, options, endpoint)).members.map(surveyedMember);
  }

  async logLevel(
    level: LogLevel | undefined,
    endpoint: string | undefined,
    options: CallOptions,
  ): Promise<LogLevel> {
    const call = {
      method: service.logLevel,
      request: { $typeName: "quorate.v1.LogLevelRequest" as const, level: level ?? "" },
      mutation: false,
      unbound: true,
    };
    return (await this.#unary.call(call, options, endpoint)).level as LogLevel;
  }

  async audit(
    path: string,
    { recursive = false, cursor = "", endpoint, ...options }: AuditOptions,
  ): Promise<AuditPage> {
    const request = { $typeName: "quorate.v1.SearchAuditRequest" as const, path, recursive, cursor };
    const call = { method: service.searchAudit, request, mutation: false, unbound: true };
    const { kept, records, next, searchedTo } = await this.#unary.call(call, options, endpoint);
    return {
      kept,
      records: records.map((record) => JSON.parse(record)),
      next: next || undefined,
      searchedTo: searchedTo || undefined,
    };
  }

  async timeline(endpoint: string | undefined, options: CallOptions): Promise<TimelineMark[]> {
    const request = { $typeName: "quorate.v1.TimelineRequest" as const };
    const { marks } = await this.#unary.call(
      { method: service.timeline, request, mutation: false },
      options,
      endpoint,
    );
    return marks.map(({ revision, timeMs, afterGap }) => {
      return { revision: Number(revision), timeMs: Number(timeMs), afterGap };
    });
  }

  members(options: CallOptions): Promise<Member[]> {
    return this.#list(options);
  }

  async #list(options: CallOptions, endpoint?: string): Promise<Member[]> {
    const call = {
      method: service.members,
      request: { $typeName: "quorate.v1.MembersRequest" as const },
      mutation: false,
      isBackground: endpoint !== undefined,
    };
    const { members } = await this.#unary.call(call, options, endpoint);
    const listed = members.map(memberOf);
    this.#pool.learnMembers(listed.map(({ clientEndpoint }) => clientEndpoint).filter((each) => each !== ""));
    this.#pool.leader = listed.find(({ leader }) => leader)?.clientEndpoint ?? "";
    this.#refresh.learned(performance.now());
    return listed;
  }

  async addMember(name: string, peerAddress: string, options: CallOptions): Promise<Member> {
    const response = await this.#unary.call(
      {
        method: service.addMember,
        request: { $typeName: "quorate.v1.AddMemberRequest", name, peerAddress },
        mutation: true,
      },
      options,
    );
    return memberOf(response.member);
  }

  async promoteMember(member: string, options: CallOptions): Promise<Member> {
    const response = await this.#unary.call(
      {
        method: service.promoteMember,
        request: { $typeName: "quorate.v1.PromoteMemberRequest", member },
        mutation: true,
      },
      options,
    );
    return this.#learn(memberOf(response.member));
  }

  async replaceMember(member: string, options: CallOptions): Promise<Member> {
    const response = await this.#unary.call(
      {
        method: service.replaceMember,
        request: { $typeName: "quorate.v1.ReplaceMemberRequest", member },
        mutation: true,
      },
      options,
    );
    return memberOf(response.member);
  }

  async updateMember(member: string, peerAddress: string, options: CallOptions): Promise<Member> {
    const response = await this.#unary.call(
      {
        method: service.updateMember,
        request: { $typeName: "quorate.v1.UpdateMemberRequest", member, peerAddress },
        mutation: true,
      },
      options,
    );
    return this.#learn(memberOf(response.member));
  }

  async removeMember(member: string, options: CallOptions): Promise<void> {
    await this.#unary.call(
      {
        method: service.removeMember,
        request: { $typeName: "quorate.v1.RemoveMemberRequest", member },
        mutation: true,
      },
      options,
    );
  }

  async transferLeadership(member: string | undefined, options: CallOptions): Promise<Member> {
    const response = await this.#unary.call(
      {
        method: service.transferLeadership,
        request: { $typeName: "quorate.v1.TransferLeadershipRequest", member: member ?? "" },
        mutation: true,
      },
      options,
    );
    return this.#learn(memberOf(response.leader));
  }

  async raiseRevision(
    revision: number,
    { continues = [], ...options }: RaiseRevisionOptions,
  ): Promise<number> {
    const response = await this.#unary.call(
      {
        method: service.raiseRevision,
        request: {
          $typeName: "quorate.v1.RaiseRevisionRequest",
          revision: BigInt(revision),
          continues: [...continues],
        },
        // Safe to retry like a read, because the call is idempotent.
        mutation: false,
        needsQuorum: true,
      },
      options,
    );
    return Number(response.revision);
  }

  async importBatch(batch: ImportBatch, options: CallOptions): Promise<number> {
    // Safe to retry like a read: the server rejects a batch that it has already applied.
    const call = {
      method: service.import,
      request: importRequest(batch),
      mutation: false,
      needsQuorum: true,
    };
    return Number((await this.#unary.call(call, options)).revision);
  }

  async *saveSnapshot(options: CallOptions): AsyncIterableIterator<SnapshotPiece> {
    const request = { $typeName: "quorate.v1.SaveSnapshotRequest" as const };
    const responses = this.#unary.stream({ method: service.saveSnapshot, request }, options);
    for await (const { data, totalBytes } of responses) {
      if (data !== undefined) yield { data, totalBytes: Number(totalBytes) };
    }
  }

  #learn(member: Member): Member {
    this.#pool.learn(member.clientEndpoint);
    return member;
  }
}
