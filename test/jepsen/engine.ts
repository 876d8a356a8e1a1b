import { spawnSync } from "node:child_process";

/** The image name used in compose.yaml. */
export const IMAGE = "quorate";
/** Options to try for starting containers, since some systems reject podman's default limits. */
const CREATE_OPTIONS = ["", "--ulimit nofile=1024:1024 --ulimit nproc=1000:1000"];

/** Finds the first container engine that has the image, and the options needed to run it. */
export function findEngine(): { readonly engine: string; readonly createOptions: string } | undefined {
  return ["docker", "podman"]
    .filter((engine) => succeeds(engine, "image", "inspect", IMAGE))
    .flatMap((engine) => CREATE_OPTIONS.map((createOptions) => ({ engine, createOptions })))
    .find(({ engine, createOptions }) =>
      succeeds(
        engine,
        "run",
        "--rm",
        ...createOptions.split(" ").filter(Boolean),
        IMAGE,
        "server",
        "--version",
      ),
    );
}

function succeeds(command: string, ...args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: "ignore" }).status === 0;
}
