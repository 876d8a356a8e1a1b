import type { Mutation } from "./mutation.ts";

const frames = "server/src/transport/frames/frames.ts";
const service = "server/src/transport/frames/framed-service.ts";
const call = "server/src/transport/frames/framed-call.ts";
const options = { peerFrames: ["on"], grpcOnlyProxy: false } as const;

/** Bugs in the framed transport between nodes. */
export const frameMutations: readonly Mutation[] = [
  {
    name: "bytes-after-joined-frame-dropped",
    wrong: "after a frame that spans chunks, the rest of the last chunk is dropped",
    violates: ["FRAMES"],
    options,
    edits: [
      {
        file: frames,
        find: "    this.#at += count;\n",
        replace:
          "    this.#at += count;\n    if (chunk !== first) [this.#at, this.#bytes] = [chunk.length, 0];\n",
      },
    ],
  },
  {
    name: "frame-length-forgotten",
    wrong: "the length of a frame is forgotten while its payload is incomplete",
    violates: ["FRAMES"],
    options,
    edits: [
      {
        file: frames,
        find: "    if (payload !== undefined) this.#length = undefined;",
        replace: "    this.#length = undefined;",
      },
    ],
  },
  {
    name: "one-frame-per-chunk",
    wrong: "only the first frame of a chunk is read, and the others wait for more bytes",
    violates: ["FRAMES"],
    options,
    edits: [
      {
        file: service,
        find: "next !== undefined; next = read(request))",
        replace: "next !== undefined; next = undefined)",
      },
    ],
  },
  {
    name: "preface-expected-again",
    wrong: "the preface is expected again when the first frame arrives in a later chunk",
    violates: ["FRAMES"],
    options,
    edits: [{ file: service, find: "      hasPreface = true;\n", replace: "" }],
  },
  {
    name: "hanging-frames-never-closed",
    wrong: "neither node closes a connection for frames on which nothing arrives",
    violates: ["HEALTH", "PROGRESS"],
    theme: "narrowLinks",
    options,
    edits: [
      { file: call, find: "    else this.cancel();\n", replace: "" },
      {
        file: service,
        find: "() => socket.destroy(), 3 * transportBounds.peerPingMs",
        replace: "() => undefined, 3 * transportBounds.peerPingMs",
      },
    ],
  },
];
