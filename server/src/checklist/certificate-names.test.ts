import { expect, it, onTestFinished, vi } from "vitest";
import { readOptions } from "../options/read-options.ts";
import { certificateNameWarnings } from "./certificate-names.ts";
import { Checklist } from "./checklist.ts";

const defaults = await readOptions(["--name", "n1", "--initial-cluster", "n1=127.0.0.1:7401"], {});
const certificate = (subjectaltname: string) => ({ subject: { CN: "n1" }, subjectaltname });

it.each([
  ["10.0.0.1:7400", "DNS:lb.example", true],
  ["10.0.0.1:7400", "DNS:lb.example, IP Address:10.0.0.1", false],
  ["[2001:db8::1]:7400", "IP Address:2001:DB8:0:0:0:0:0:1", false],
  ["[2001:db8::2]:7400", "IP Address:2001:DB8:0:0:0:0:0:1", true],
  ["quorate-0.quorate-peers.prod.svc:7400", "DNS:*.quorate-peers.prod.svc", false],
  ["quorate-0.quorate-peers.test.svc:7400", "DNS:*.quorate-peers.prod.svc", true],
  ["Public.Example.:443", "DNS:public.example", false],
  ["0.0.0.0:7400", "DNS:n1", false],
  ["[::]:7400", "DNS:n1", false],
])("advertising %s with a certificate for %s warns: %s", (address, names, warns) => {
  // As behind NAT, the node listens at an address that no certificate has.
  const listen = { host: "192.168.0.5", port: 1 };
  const options = {
    ...defaults,
    clientListen: listen,
    etcdListen: listen,
    clientAdvertise: address,
    etcdAdvertise: address,
  };
  const presented = { certificateOf: () => certificate(names), peerAddress: () => address };
  expect(certificateNameWarnings(options, presented)).toHaveLength(warns ? 3 : 0);
});

it("logs each time that a reload or a move leaves the node without its address", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let now = { names: "DNS:a", address: "" };
  const warn = vi.fn();
  const checklist = new Checklist({
    options: { ...defaults, peerTlsKey: "k" },
    logger: { warn },
    isAuthOn: () => true,
    hasRoot: () => true,
    presented: {
      certificateOf: (port) => (port === "peer" ? certificate(now.names) : undefined),
      peerAddress: () => now.address,
    },
  });
  checklist.start();
  const logged = [];
  for (const [names, address] of [
    ["DNS:a", "a:1"],
    ["DNS:lb", "a:1"],
    ["DNS:a", "a:1"],
    ["DNS:lb", "a:1"],
    ["DNS:a", "b:1"],
  ]) {
    now = { names, address };
    await vi.advanceTimersByTimeAsync(5_000);
    logged.push(warn.mock.calls.length);
  }
  expect(logged).toEqual([0, 1, 1, 2, 3]);
  expect(warn).toHaveBeenLastCalledWith(expect.stringContaining("`quorate cert node n1 --host b --force`"));
  checklist.stop();
  expect(vi.getTimerCount()).toBe(0);
});
