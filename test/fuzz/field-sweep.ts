import type { DescMethod, DescService } from "@bufbuild/protobuf";
import { Client, credentials, type StatusObject, status } from "@grpc/grpc-js";
import * as native from "#proto";
import { wireErrorCode } from "#proto";
import * as etcd from "#proto/etcd";
import { WAIT_TIMEOUT_MS } from "../eventually.ts";
import {
  counts,
  type FieldPath,
  FLOOD,
  kindsOf,
  type LargeRequests,
  largeFieldsOf,
  lengths,
} from "./large-fields.ts";

/** Milliseconds after which a watch-like stream is closed, since it may never send a response. */
const OBSERVED_MS = 200;

/** Options for testing each request field of an API at and beyond its size limits. */
export interface FieldSweep {
  /** The module that exports the API's services. */
  readonly api: object;
  readonly endpoint: string;
  readonly requests: LargeRequests;
  /** Throws if the cluster is not healthy. */
  readonly afterRequest: () => void | Promise<void>;
}

/**
 * The methods of all client services, except for enabling authentication, which would block further requests.
 */
function methodsIn(exported: object): DescMethod[] {
  const isService = (value: unknown): value is DescService =>
    Reflect.get(Object(value), "kind") === "service";
  return Object.values(exported)
    .filter(isService)
    .filter((service) => service !== native.PeerService && !service.typeName.startsWith("grpc."))
    .flatMap(({ methods }) => methods)
    .filter((method) => method !== native.AuthService.method.enable);
}

/**
 * Sends a request, and returns "ok", the Quorate error code, or else the gRPC error. For a stream, only the
 * first response counts.
 */
function send(client: Client, method: DescMethod, request: Buffer, [first]: FieldPath): Promise<string> {
  const same = (bytes: Buffer): Buffer => bytes;
  const path = `/${method.parent.typeName}/${method.name}`;
  const call = client.makeBidiStreamRequest(path, same, same, { deadline: Date.now() + WAIT_TIMEOUT_MS });
  return new Promise<string>((resolve) => {
    call.on("data", (reply: Buffer) => {
      if (first === native.SessionRequestSchema.field.operations) {
        const [answer] = native.codecOf(native.SessionReplySchema).decode(reply).results;
        const { result } = answer ?? {};
        if (result !== undefined)
          resolve(result.case === "error" ? String(wireErrorCode(result.value.code)) : "ok");
      } else if (method.methodKind !== "unary") resolve("ok");
    });
    // The same error is also reported by the status event.
    call.on("error", () => undefined);
    call.on("status", ({ code, details, metadata }: StatusObject) => {
      const own = metadata.get("quorate-error")[0]?.toString();
      resolve(code === status.OK ? "ok" : (own ?? `gRPC ${status[code]}: ${details.slice(0, 100)}`));
    });
    call.write(
      request,
      () => method === etcd.Election.method.observe && setTimeout(resolve, OBSERVED_MS, "ok"),
    );
    if (method.methodKind !== "bidi_streaming") call.end();
  }).finally(() => call.cancel());
}

/**
 * Sends increasingly large requests until one is rejected. Returns those that failed without a documented
 * error.
 */
async function findingsOf(
  { requests, afterRequest }: FieldSweep,
  client: Client,
  method: DescMethod,
  path: FieldPath,
): Promise<string[]> {
  const findings: string[] = [];
  const isAccepted = async (size: string, request: Buffer): Promise<boolean> => {
    const outcome = await send(client, method, request, path);
    await afterRequest();
    if (/^(?:gRPC|INTERNAL)/.test(outcome)) {
      findings.push(`${method.name} ${path.map(({ name }) => name).join(".")}, ${size}: ${outcome}`);
    }
    return outcome === "ok";
  };
  const { isLong, isList } = kindsOf(path);
  for (const length of isLong ? lengths : []) {
    // Try one much longer value even if the field was rejected at the path limit, since the error message may
    // quote it.
    if (!(await isAccepted(`${length} bytes`, requests.long(path, length))) && length > 1_025) break;
  }
  for (const count of isList ? counts : []) {
    if (!(await isAccepted(`${count} items`, requests.many(path, count)))) break;
  }
  if (isList && (await isAccepted("a flood", requests.many(path, FLOOD)))) {
    findings.push(`${method.name} accepts ${FLOOD} items`);
  }
  return findings;
}

/** Returns the number of fields tested, and the requests that failed without a documented error. */
export async function sweepFields(sweep: FieldSweep): Promise<{ fields: number; findings: string[] }> {
  const client = new Client(sweep.endpoint, credentials.createInsecure(), {
    "grpc.max_receive_message_length": -1,
  });
  const fields = methodsIn(sweep.api).flatMap((method) =>
    largeFieldsOf(method.input).map((path) => ({ method, path })),
  );
  const findings: string[] = [];
  try {
    for (const { method, path } of fields) findings.push(...(await findingsOf(sweep, client, method, path)));
  } finally {
    client.close();
  }
  return { fields: fields.length, findings };
}
