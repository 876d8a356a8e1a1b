import { spawnSync } from "node:child_process";

const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;

/** Returns a Python that has gRPC and protobuf, or undefined if there is none or `protoc` is missing. */
export function pythonWithGrpc(): string | undefined {
  if (!succeeds("protoc", "--version")) return undefined;
  return ["python3", "/usr/bin/python3"].find((each) => succeeds(each, "-c", "import grpc, google.protobuf"));
}
