import { expect, it } from "vitest";
import { readHosts } from "./hosts.ts";

it.each([
  ["n1.example.com", ["n1.example.com"]],
  ["*.quorate-peers", ["*.quorate-peers"]],
  ["fd00::1", ["fd00::1"]],
  ["10.0.0.1,n1.example.com", ["10.0.0.1", "n1.example.com"]],
  ["10.0.0.1 fd00::1 ", ["10.0.0.1", "fd00::1"]],
  ["10.0.0.1:7400, [fd00::1]:7400, [fd00::2]", ["10.0.0.1", "fd00::1", "fd00::2"]],
  ["https://n1.example.com:7400/", ["n1.example.com"]],
  ["DNS:n1,IP:10.0.0.1,dns:7400", ["n1", "10.0.0.1", "dns"]],
  ["bücher.example", ["xn--bcher-kva.example"]],
  ["", []],
])("parses %j as the hosts %j", (given, hosts) => {
  expect(readHosts([given])).toEqual({ hosts, others: [] });
});

it.each(["10.0.0.0/24", "10.0.0.256", "10.0.1", "root@n1", "n1..example"])(
  "finds no valid host in %j",
  (given) => {
    expect(readHosts([given])).toEqual({ hosts: [], others: [given] });
  },
);
