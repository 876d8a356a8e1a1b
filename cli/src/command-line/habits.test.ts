import { expect, it } from "vitest";
import { loadCatalogue } from "../catalogue.ts";
import { habits } from "./habits.ts";
import { parseArguments, parseCommandLine } from "./parse.ts";

const catalogue = await loadCatalogue();

it("suggests only existing commands as equivalents of other tools' commands", () => {
  const commands = habits.flatMap(([, , here]) => [
    ...here.matchAll(/quorate ([a-z][a-z]*(?:[ -][a-z]+)*)/g),
  ]);
  const unknown = commands.filter(([, words = ""]) => {
    const { topic } = parseArguments(words.trim().split(" "), catalogue);
    return topic?.name !== words.trim() || "commands" in topic;
  });
  expect(unknown.map(([command]) => command)).toEqual([]);
});

it.each(habits)("suggests the equivalent of `%s %s` regardless of its options", (_, typed) => {
  const words = [...typed.split(" "), "-recurse", "x", "--peer-urls=http://n4:2380"];
  expect(() => parseCommandLine(words, catalogue)).toThrow(`"${typed}" is a command of`);
});

it.each([
  ["create -e /a b", "for -e, add --lease ID"],
  ["txn -i", "`quorate txn -`"],
  ["txn --interactive", "`quorate txn -`"],
  ["get -s /a", "--long"],
  ["ls -s /a", "--long"],
])("gives advice for `%s`", (line, advice) => {
  expect(() => parseCommandLine(line.split(" "), catalogue)).toThrow(advice);
});
