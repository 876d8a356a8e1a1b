import { deepStrictEqual as equal, ok, rejects } from "node:assert";
import { promisify } from "node:util";
import type * as Grpc from "@grpc/grpc-js";
import type * as OpenFeatureSdk from "@openfeature/server-sdk";
import type * as Telemetry from "@opentelemetry/api";
import type * as Traces from "@opentelemetry/sdk-trace";
import type * as Resolver from "#sdk/grpc-resolver";
import type * as Flags from "#sdk/openfeature";
import type * as Instrumentation from "#sdk/opentelemetry";
import type * as Testing from "#testing";
import { eventually } from "../../eventually.ts";
import { type Context, LONG_MS, patient } from "./context.ts";

export async function grpcResolver({ quorate, endpoint, load }: Context): Promise<void> {
  const { Client, credentials, experimental } = await load<typeof Grpc>("@grpc/grpc-js");
  const { registerResolver } = await load<typeof Resolver>("quorate/grpc-resolver");
  // The node itself is the gRPC service to connect to.
  await using _ = await quorate.register("/services/node", endpoint);
  registerResolver(experimental, quorate);
  const client = new Client("quorate:///node", credentials.createInsecure());
  await promisify(client.waitForReady.bind(client))(Date.now() + LONG_MS);
  client.close();
}

export async function openFeature({ quorate, load }: Context): Promise<void> {
  const { OpenFeature, DefaultLogger } = await load<typeof OpenFeatureSdk>("@openfeature/server-sdk");
  const { flagSchemas, QuorateProvider } = await load<typeof Flags>("quorate/openfeature");
  const flag = <Value>(on: Value) => ({ state: "ENABLED", variants: { on }, defaultVariant: "on" }) as const;
  await using config = await quorate.config("/flags", flagSchemas);
  await config.publish({
    flags: { flags: { a: flag(true), b: flag("text"), c: flag(1), d: flag({ e: 1 }) } },
  });

  const provider = new QuorateProvider(quorate, "/flags");
  await provider.initialize();
  const logger = new DefaultLogger();
  equal((await provider.resolveBooleanEvaluation("a", false, {}, logger)).value, true);
  equal((await provider.resolveStringEvaluation("b", "", {}, logger)).value, "text");
  equal((await provider.resolveNumberEvaluation("c", 0, {}, logger)).value, 1);
  equal((await provider.resolveObjectEvaluation("d", {}, {}, logger)).value, { e: 1 });
  await provider.onClose();

  await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags"));
  equal(await OpenFeature.getClient().getBooleanValue("a", false), true);
  await OpenFeature.close();
}

export async function openTelemetry({ sdk, endpoint, load }: Context): Promise<void> {
  const { trace } = await load<typeof Telemetry>("@opentelemetry/api");
  const traces = await load<typeof Traces>("@opentelemetry/sdk-trace");
  const { instrument } = await load<typeof Instrumentation>("quorate/opentelemetry");
  const exporter = new traces.InMemorySpanExporter();
  const spanProcessors = [new traces.SimpleSpanProcessor({ exporter })];
  trace.setGlobalTracerProvider(new traces.TracerProvider({ spanProcessors }));
  await using quorate = instrument(await sdk.connect(endpoint, patient));
  await quorate.put("/traced", "");
  await eventually(() => exporter.getFinishedSpans().some(({ name }) => name === "put"), "the span");
}

export async function testCluster({ sdk, load }: Context): Promise<void> {
  const { startCluster } = await load<typeof Testing>("quorate/testing");
  await using cluster = await startCluster({ nodes: 3 });
  await using quorate = await sdk.connect(cluster.endpoints, patient);
  await cluster.changeLeader();
  cluster.dropConnections();
  const { id } = await quorate.grantLease(2_000);
  await cluster.advance(3_000);
  await eventually(async () => (await quorate.leaseStatus(id)) === undefined, "the lease to expire");
  const mail = quorate.queue("/mail");
  await mail.send("", { delayMs: 3_600_000 });
  cluster.advanceMessages(7_200_000);
  equal((await mail.count()).ready, 1);
  const stop = new AbortController();
  const job = quorate.everyCron("/nightly", "0 3 1 1 *", () => undefined, { signal: stop.signal });
  await cluster.runJob("/nightly");
  stop.abort();
  await job;
  ok(await cluster.loseAnswers(() => quorate.put("/a", "")));

  await cluster.fillSpace();
  await rejects(quorate.put("/a", "x".repeat(1_048_576)), sdk.SpaceExceeded);
  await cluster.freeSpace();

  const { sessionId } = quorate;
  await cluster.expireSession(sessionId);
  equal(await quorate.leaseStatus(sessionId), undefined);
  await quorate.close();
  await cluster.close();
}
