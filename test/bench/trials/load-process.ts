import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { create } from "@bufbuild/protobuf";
import { GetRequestSchema, grpcServiceDefinition, KVService } from "#proto";
import { framed } from "../load/framing.ts";
import { keyAt, STREAMS_MAX } from "../load/scenario.ts";
import { LIFE_MS_MAX, LineProcess } from "../systems/line-process.ts";

/** A process that puts load on a cluster during a trial. */
export class LoadProcess extends LineProcess {
  /** Starts one of the programs in `load/`. */
  static start(
    name: "sessions" | "fleet" | "flood" | "idle" | "holders",
    size: number,
    endpoints: readonly string[],
    ...others: readonly (string | undefined)[]
  ): LoadProcess {
    const program = fileURLToPath(new URL(`../load/${name}.ts`, import.meta.url));
    return new LoadProcess([
      process.execPath,
      program,
      String(size),
      endpoints.join(","),
      ...others.flatMap((each) => each ?? []),
    ]);
  }

  /** Keeps a node busy with `size` unary gets in flight. Resolves after a warm-up. */
  static async gets(endpoint: string, size: number): Promise<LoadProcess> {
    const dir = mkdtempSync(join(tmpdir(), "gets-"));
    const body = join(dir, "body");
    const { path, requestSerialize } = grpcServiceDefinition(KVService).get;
    writeFileSync(body, framed(requestSerialize(create(GetRequestSchema, { path: keyAt(0) }))));
    const load = new LoadProcess([
      ...["h2load", "--duration", `${LIFE_MS_MAX}ms`, "--warm-up-time", "2s"],
      ...[
        "--clients",
        String(Math.ceil(size / STREAMS_MAX)),
        "--max-concurrent-streams",
        String(STREAMS_MAX),
      ],
      ...["--header", "content-type: application/grpc", "--header", "te: trailers"],
      ...["--data", body, `http://${endpoint}${path}`],
    ]);
    try {
      while (!(await load.line()).includes("Main benchmark duration is started"));
    } finally {
      rmSync(dir, { recursive: true });
    }
    return load;
  }

  /** Reads the next output line and parses it as numbers. */
  async numbers(): Promise<number[]> {
    return (await this.line()).split(" ").map(Number);
  }

  /** Sends a line and parses the response as numbers. */
  async prompt(): Promise<number[]> {
    return (await this.request("")).split(" ").map(Number);
  }
}
