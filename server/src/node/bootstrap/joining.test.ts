import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { create } from "@bufbuild/protobuf";
import { type handleUnaryCall, Server, ServerCredentials } from "@grpc/grpc-js";
import { pino } from "pino";
import { afterEach, expect, it } from "vitest";
import {
  ClusterService,
  grpcServiceDefinition,
  type JoinRequest,
  type JoinResponse,
  JoinResponseSchema,
} from "#proto";
import { openDataDirectory } from "../../storage/data-directory.ts";
import { plainDialling } from "../../transport/dialling.ts";
import { recordStart, withNewStart } from "./identity.ts";
import { joinCluster } from "./joining.ts";

const logger = pino({ level: "silent" });
const folder = mkdtempSync(join(tmpdir(), "quorate-joining-"));
const server = new Server();

afterEach(() => {
  server.forceShutdown();
  rmSync(folder, { recursive: true, force: true });
});

/** Starts a member whose configuration includes a fourth member, "n4". Returns its client endpoint. */
function startMember(): Promise<string> {
  const answer: handleUnaryCall<JoinRequest, JoinResponse> = ({ request }, done) => {
    const member = { memberId: 4n, name: request.name };
    done(null, create(JoinResponseSchema, { clusterId: 7n, member }));
  };
  const { join: method } = grpcServiceDefinition(ClusterService);
  server.addService({ join: method }, { join: answer });
  return new Promise((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
      if (error === null) resolve(`127.0.0.1:${port}`);
      else reject(error);
    });
  });
}

it("a node resumes joining after a crash between its first start and its participation in Raft", async () => {
  const endpoint = await startMember();
  const options = {
    name: "n4",
    clientEndpoint: "127.0.0.1:4",
    endpoints: [endpoint],
    dialling: plainDialling,
  };
  const first = openDataDirectory(folder);
  const joined = await joinCluster(options, first, undefined, logger);
  recordStart(first, joined, withNewStart(joined));

  const noted = first.identityFile.read();
  const again = await joinCluster(options, first, noted, logger);
  recordStart(first, again, withNewStart(again));
  expect(first.identityFile.read()).toMatchObject({ memberId: 4, standing: "fresh", starts: 2 });
});
