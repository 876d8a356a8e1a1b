import { Client, credentials, Server, ServerCredentials, type ServerWritableStream } from "@grpc/grpc-js";
import { expect, it, onTestFinished, vi } from "vitest";
import { EncodedMessage } from "../../grpc/encoded-message.ts";
import { batchInterceptor, type ResponseBatch, ResponseBatches } from "./response-batches.ts";

const textOf = (bytes: Buffer): string => bytes.toString();
const bytesOf = (text: string): Buffer => Buffer.from(text);
const method = {
  ...{ path: "/test/Answers", requestStream: false, responseStream: true },
  ...{ requestSerialize: bytesOf, requestDeserialize: textOf },
  ...{ responseSerialize: bytesOf, responseDeserialize: textOf },
};

it("a thousand stream responses arrive as separate, ordered messages in a few socket writes", async () => {
  const responses = Array.from({ length: 1_000 }, (_, at) => String(at));
  const sent: string[] = [];
  let writes = 0;
  const serve = (call: ServerWritableStream<string, ResponseBatch<string>>): void => {
    const write = vi.spyOn(call, "write");
    const batches = new ResponseBatches<string>(call);
    for (const response of responses) batches.write(response, () => sent.push(response));
    // Flow control requires that no response is reported as sent early.
    expect(sent).toEqual([]);
    writes = write.mock.calls.length;
    call.end();
  };
  const server = new Server({ interceptors: [batchInterceptor] });
  server.addService({ serve: method }, { serve });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  expect(await client.makeServerStreamRequest(method.path, bytesOf, textOf, "all").toArray()).toEqual(
    responses,
  );
  expect(sent).toEqual(responses);
  // The first response is written immediately, and the rest in batches of 256.
  expect(writes).toBe(5);
});

it("a response does not join a batch that is queued before an encoded message", () => {
  const written: unknown[] = [];
  const batches = new ResponseBatches<string>({ write: (each) => written.push(each) });
  const encoded = new EncodedMessage([]);
  for (const response of ["first", encoded, "last"]) batches.write(response, () => undefined);
  expect(written).toMatchObject([{ responses: ["first"] }, encoded, { responses: ["last"] }]);
});
