import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { createServer, type Http2Server, type ServerHttp2Stream } from "node:http2";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { create } from "@bufbuild/protobuf";
import { GetResponseSchema, grpcServiceDefinition, KVService } from "@quorate/proto";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { CLI, type CliEnd, cliProcess } from "./cli-run.js";

/** A minimal server for `get`. It records connections and requests, and returns "x" for every key. */
let node: Http2Server;
let connections: number;
let asked: (string | undefined)[];
/** Extra bytes to append to a response, after the known fields. */
let addition: Buffer;
let folder: string;

beforeEach(async () => {
  connections = 0;
  asked = [];
  addition = Buffer.alloc(0);
  folder = mkdtempSync(join(tmpdir(), "quorate-start-"));
  node = createServer();
  node.on("session", () => {
    connections += 1;
  });
  node.on("stream", (stream, headers) => {
    asked.push(headers[":path"]);
    answer(stream);
  });
  await new Promise<void>((resolve) => node.listen(0, "127.0.0.1", resolve));
});

afterEach(async () => {
  await new Promise((resolve) => node.close(resolve));
  rmSync(folder, { recursive: true, force: true });
});

function answer(stream: ServerHttp2Stream): void {
  const entry = { path: "/a", value: Buffer.from("x"), createRevision: 1n, modRevision: 1n, version: 1n };
  const { responseSerialize } = grpcServiceDefinition(KVService).get;
  const message = Buffer.concat([responseSerialize(create(GetResponseSchema, { entry })), addition]);
  const frame = Buffer.alloc(5);
  frame.writeUInt32BE(message.length, 1);
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
  stream.end(Buffer.concat([frame, message]));
}

async function get(env: NodeJS.ProcessEnv = {}): Promise<CliEnd> {
  const address = node.address();
  if (address === null || typeof address === "string") throw new Error("the node does not listen");
  return await cliProcess(["get", "/a"], {
    endpoints: [`127.0.0.1:${address.port}`],
    env: { XDG_CACHE_HOME: folder, ...env },
  });
}

const LOADED_BYTES_MAX = 900_000;

const theValue: CliEnd = { code: 0, stdout: "x", stderr: "" };

describe("get", () => {
  it("get sends one request on one connection, and loads only the code it needs", async () => {
    const report = join(folder, "coverage");
    expect(await get({ NODE_V8_COVERAGE: report })).toEqual(theValue);
    expect({ connections, asked }).toEqual({ connections: 1, asked: ["/quorate.v1.KVService/Get"] });

    const [file = ""] = readdirSync(report);
    const { result }: { result: { url: string }[] } = JSON.parse(readFileSync(join(report, file), "utf8"));
    const scripts = result.map(({ url }) => url);
    const bundled = scripts.filter((url) => url.startsWith("file:")).map((url) => basename(url));
    const bytes = bundled.reduce((sum, name) => sum + statSync(join(CLI, "..", name)).size, 0);
    // The size budget covers yargs, the SDK and gRPC. Load anything else with import(), or it slows down
    // every command.
    expect(bytes).toBeGreaterThan(0);
    expect(bytes).toBeLessThan(LOADED_BYTES_MAX);
    // Message descriptors are bundled in a separate file.
    expect(readFileSync(join(CLI, "../dist.js"), "utf8")).not.toContain(
      "google.protobuf.FileDescriptorProto",
    );
    const loaded = new Set(scripts);
    const heavy = ["child_process", "perf_hooks", "readline"];
    expect(heavy.filter((name) => loaded.has(`node:${name}`))).toEqual([]);
  });

  it("get accepts a response with an unknown field from a later version", async () => {
    // Field number 1000, with a varint value.
    addition = Buffer.from([0xc0, 0x3e, 7]);
    expect(await get()).toEqual(theValue);
  });
});

it("starts in a working directory that was deleted", async () => {
  const script = 'mkdir gone && cd gone && rmdir ../gone && exec "$@" get --help';
  const { stdout } = await promisify(execFile)("sh", ["-c", script, "sh", process.execPath, CLI], {
    cwd: folder,
  });
  expect(stdout).toMatch(/^Usage: quorate get <key>/);
});
