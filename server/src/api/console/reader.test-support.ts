import { create, type DescMethod } from "@bufbuild/protobuf";
import type { SubtreeSpace } from "../../operations/operations.ts";
import type { Entry } from "../../state-machine/index.ts";
import type { ListedPath, ListOptions, Reader } from "./console-client.ts";

/** The responses of a fake reader. Fields that they omit get their defaults. */
interface Responses {
  get?(path: string): Entry | undefined;
  list?(
    path: string,
    options: ListOptions,
  ): {
    readonly nodes: readonly (Partial<ListedPath> & { readonly path: string })[];
    readonly more?: boolean;
  };
  stat?(path: string): Pick<SubtreeSpace, "keys" | "bytes">;
  call?(desc: DescMethod, request: Readonly<Record<string, unknown>>): Record<string, unknown>;
}

export function fakeReader(responses: Responses): Reader {
  return {
    get: async (path) => responses.get?.(path),
    list: async (path, options) => {
      const { nodes = [], more = false } = responses.list?.(path, options) ?? {};
      return { nodes: nodes.map((node) => ({ childCount: 0, ...node })), more, revision: 1 };
    },
    stat: async (path) => responses.stat?.(path) as SubtreeSpace,
    call: async (desc, request) => create(desc.output, responses.call?.(desc, request) as never),
  };
}

export function entryAt(key: string, fields: Partial<Entry> = {}): Entry {
  return { key, value: "", createRevision: 1, modRevision: 1, version: 1, lease: 0, ...fields } as Entry;
}
