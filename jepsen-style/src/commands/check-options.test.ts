import { expect, it } from "vitest";
import yargs from "yargs";
import { checkCommand } from "./check.ts";
import { plainArguments } from "./check-options.ts";

it.each([
  "--model register a",
  "a b 007 --model=./mine.mjs --output json --report r.html --time-limit 1.5 --memory 64",
  "--model list-append --isolation snapshot --no-realtime --dialect edn -",
  "--independent a --model counter --initial 5 --realtime",
  "--no-independent a --model counter --initial=-5",
])("reads `check %s` as yargs does", async (line) => {
  let expected = {};
  const handler = (args) => {
    expected = args;
  };
  await yargs(["check", ...line.split(" ")])
    .command({ ...checkCommand, handler })
    .parseAsync();
  const plain = plainArguments(line.split(" "));
  expect(plain).toEqual(Object.fromEntries(Object.keys(plain).map((name) => [name, expected[name]])));
});

it.each([
  "--help",
  "a",
  "--model register",
  "a --model register --output xml",
  "a --model register --dialect xml",
  "a --model list-append --isolation none",
  "a --model register --timeLimit 5",
  "a --model register --independent false",
  "a --model counter --initial -5",
])("leaves `check %s` to yargs", (line) => {
  expect(plainArguments(line.split(" "))).toBeUndefined();
});
