import { expect, it } from "vitest";
import { dialableUrl } from "./client-url.ts";

it.each([
  ["http://a:2379", ["b:7400"], "http://a:2379"],
  ["http://0.0.0.0:2379", ["b:7400", "c:7401"], "http://b:2379"],
  ["https://[::]:2379", ["0.0.0.0:7400", "[fd00::1]:7401"], "https://[fd00::1]:2379"],
  ["http://0.0.0.0:2379", ["127.0.0.1:7400", "10.0.0.1:7401"], "http://10.0.0.1:2379"],
  ["http://0.0.0.0:2379", ["", "127.0.0.1:7401"], "http://127.0.0.1:2379"],
  ["http://0.0.0.0:2379", ["0.0.0.0:7400"], undefined],
  ["http://a:0", [], undefined],
])("a member with the client URL %s and the addresses %j is advertised as %s", (url, addresses, expected) => {
  expect(dialableUrl(url, addresses)).toBe(expected);
});
