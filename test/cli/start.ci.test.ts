import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Http2Server, type ServerHttp2Stream } from "node:http2";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { create } from "@bufbuild/protobuf";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { GetResponseSchema, grpcServiceDefinition, KVService } from "#proto";
import { SERVER } from "../cluster/server-run.ts";
import { CLI, type CliEnd, cliProcess } from "./cli-run.ts";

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

const theValue: CliEnd = { code: 0, stdout: "x", stderr: "" };

describe("get", () => {
  it("get sends one request on one connection, and loads no protobuf descriptors", async () => {
    const report = join(folder, "coverage");
    expect(await get({ NODE_V8_COVERAGE: report })).toEqual(theValue);
    expect({ connections, asked }).toEqual({ connections: 1, asked: ["/quorate.v1.KVService/Get"] });

    const [file = ""] = readdirSync(report);
    const { result }: { result: { url: string }[] } = JSON.parse(readFileSync(join(report, file), "utf8"));
    const loaded = result.map(({ url }) => basename(url));
    expect(loaded).toContain("main.js");
    expect(loaded).not.toContain("protobuf.js");
    const files = result.flatMap(({ url }) => (url.includes("/dist/cli/") ? new URL(url) : []));
    expect(
      files.filter((each) => readFileSync(each, "utf8").includes("google.protobuf.FileDescriptorProto")),
    ).toEqual([]);
  });

  it("get accepts a response with an unknown field from a later version", async () => {
    // Field number 1000, with a varint value.
    addition = Buffer.from([0xc0, 0x3e, 7]);
    expect(await get()).toEqual(theValue);
  });
});

it("the installed command starts in a working directory that was deleted", async () => {
  // Outside node_modules, yargs reads the working directory when it is loaded.
  const installed = join(folder, "node_modules/quorate");
  for (const name of ["dist/cli", "package.json"])
    cpSync(join(CLI, "../../..", name), join(installed, name), { recursive: true });
  const main = join(installed, "dist/cli/main.js");
  const script = 'mkdir gone && cd gone && rmdir ../gone && exec "$@" get --help';
  const { stdout } = await promisify(execFile)("sh", ["-c", script, "sh", process.execPath, main], {
    cwd: folder,
  });
  expect(stdout).toMatch(/^Usage: quorate get <key>/);
});

it.each([
  ["quorate", CLI],
  ["quorate-server", SERVER],
])("%s refuses to run on an older Node.js", async (_, main) => {
  const pretence = 'data:text/javascript,Object.defineProperty(process.versions,"node",{value:"20.19.0"})';
  const running = promisify(execFile)(process.execPath, ["--import", pretence, main, "--version"]);
  const stderr = "quorate: this is Node.js 20.19.0: install Node.js 26 or newer\n";
  await expect(running).rejects.toMatchObject({ code: 2, stderr });
});
