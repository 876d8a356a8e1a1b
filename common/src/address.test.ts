import { expect, it } from "vitest";
import { formatAddress, hostAndPort, splitAddress } from "./address.ts";

it.each([
  ["n1.example.com:7400", "n1.example.com", 7400],
  ["n1", "n1", undefined],
  ["0.0.0.0:0", "0.0.0.0", 0],
  ["[fe80::1%eth0]:7400", "fe80::1%eth0", 7400],
  ["[::1]", "::1", undefined],
  ["::1", "::1", undefined],
  ["2001:db8::1", "2001:db8::1", undefined],
  ["2001:db8:0:0:0:0:0:1", "2001:db8:0:0:0:0:0:1", undefined],
  [":::7400", "::", 7400],
  ["::ffff:10.0.0.1:51000", "::ffff:10.0.0.1", 51000],
])("splits %s", (text, host, port) => {
  expect(splitAddress(text)).toEqual({ host, port });
  expect(hostAndPort(text)).toEqual(port === undefined ? undefined : { host, port });
  expect(hostAndPort(formatAddress({ host, port: 1 }))).toEqual({ host, port: 1 });
});

it.each(["", ":1", "a:", "a:b", "a:b:1", "a:65536", "a b:1", "[::1:1", "http://a:1"])(
  "rejects %j",
  (text) => {
    expect(splitAddress(text)).toBeUndefined();
  },
);
