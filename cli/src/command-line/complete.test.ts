import { describe, expect, it } from "vitest";
import { loadCatalogue } from "../catalogue.ts";
import { completionOf } from "./complete.ts";

const catalogue = await loadCatalogue();

const words = (...typed: string[]): string[] => {
  const completion = completionOf(typed, catalogue);
  const typedLast = typed.at(-1) ?? "";
  if (completion.kind === "live") return [`(${completion.completes})`];
  return completion.words.map(([word]) => word).filter((word) => word.startsWith(typedLast));
};

describe("completion", () => {
  it.each([
    [["ge"], ["get"]],
    [
      ["--timeout", "5s", "sta"],
      ["stat", "status"],
    ],
    [
      ["lease", "g"],
      ["get", "grant"],
    ],
    [["get", "/x", "--out"], ["--output"]],
    [
      ["get", "--output", "j"],
      ["json", "jsonl"],
    ],
    [["get", "-o", "y"], ["yaml"]],
    [["get", "--output=y"], ["--output=yaml"]],
    [["get", "/a"], ["(key)"]],
    [["get", "--timeout", "5s", ""], ["(key)"]],
    [["get", "/a", ""], ["(key)"]],
    [["stat", "/a", ""], []],
    [["put", "/a", "--lease", ""], ["(lease)"]],
    [["put", "/a", "--file", ""], ["(file)"]],
    [["lease", "revoke", ""], ["(lease)"]],
    [["member", "promote", ""], ["(member)"]],
    [["completion", "z"], ["zsh"]],
    [
      ["dev", "--nodes", ""],
      ["1", "3", "5"],
    ],
  ])("completes %j with %j", (typed, offered) => {
    expect(words(...typed)).toEqual(offered);
  });
});
