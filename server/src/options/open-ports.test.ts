import { expect, it } from "vitest";
import { checkOpenCluster } from "./open-ports.ts";
import { readOptions } from "./read-options.ts";

const read = (flags, env = {}) => readOptions(["--name", "n1", ...flags], env);
const openPeerPort = ["--peer-listen", "0.0.0.0:7401"];

it.each(["0.0.0.0", "[::]", "10.0.0.1", "127.example.com"])("a peer port at %s needs TLS", async (host) => {
  const flags = ["--peer-listen", `${host}:7401`];
  await expect(read(flags)).rejects.toThrow(/has no TLS.*quorate init.*--insecure/);
  await expect(read([...flags, "--peer-tls-cert=c", "--peer-tls-ca=ca"])).resolves.toBeDefined();
});

it.each([
  [["--insecure", "--zone", "east"], {}],
  [["--insecure=true"], {}],
  [[], { QUORATE_INSECURE: "true" }],
  [[], { QUORATE_INSECURE: "On\r" }],
])("%j with the variables %j opens it", async (flags, env) => {
  expect((await read([...openPeerPort, ...flags], env)).insecure).toBe(true);
});

it.each([
  [["--insecure=false"], { QUORATE_INSECURE: "true" }],
  [["--insecure", "false"], {}],
  [["--insecure="], {}],
  [[], { QUORATE_INSECURE: "" }],
  [[], { QUORATE_INSECURE: "no" }],
])("%j with the variables %j does not", async (flags, env) => {
  await expect(read([...openPeerPort, ...flags], env)).rejects.toThrow(/insecure|unexpected argument/);
});

it.each(["--client-listen", "--etcd-listen"])("%s for other machines needs authentication", async (flag) => {
  const check = async (...flags) => checkOpenCluster(await read([flag, "10.0.0.1:1", ...flags]));
  await expect(check()).rejects.toThrow(/10\.0\.0\.1:1.*quorate init.*--insecure/);
  await expect(check("--client-tls-ca=ca")).resolves.toBeUndefined();
  await expect(check("--insecure")).resolves.toBeUndefined();
});
