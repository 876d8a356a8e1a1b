import { expect, it } from "vitest";
import { otherConsoles } from "./other-consoles.ts";

const members = [
  { name: "n1", clientEndpoint: "127.0.0.1:7400" },
  { name: "n2", clientEndpoint: "127.0.0.1:7410" },
  { name: "n3", clientEndpoint: "[::1]:7420" },
  { name: "n4" },
];

it("finds the consoles of the other members, except of one that has never joined", () => {
  expect(otherConsoles(members, "n1", { protocol: "http:", port: "7402" })).toEqual([
    { name: "n2", address: "http://127.0.0.1:7412/" },
    { name: "n3", address: "http://[::1]:7422/" },
  ]);
});

it("lists no other consoles when the page is served through a proxy", () => {
  expect(otherConsoles(members, "n1", { protocol: "https:", port: "" })).toEqual([]);
});
