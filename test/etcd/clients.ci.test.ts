import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { tryNodeClient } from "./ecosystem/clients/by-node.ts";
import { pythonWithEtcd, tryGateway, tryPythonClient } from "./ecosystem/clients/clients.ts";
import { isInstalled } from "./ecosystem/programs.ts";
import { Store } from "./ecosystem/store.ts";

const python = pythonWithEtcd();
if (python === undefined) console.warn("the package etcd3 of Python is not installed: it is not tried");

let store: Store;
beforeAll(async () => {
  store = await Store.start("quorate");
});
afterAll(() => store?.[Symbol.asyncDispose]());

describe("third-party etcd clients", () => {
  it("the JavaScript etcd client works", async () => {
    await expect(tryNodeClient(store.endpoints)).resolves.toBeUndefined();
  });

  it.runIf(python !== undefined)("the Python etcd client works", async () => {
    await expect(tryPythonClient(python ?? "", store.endpoints[1] ?? "")).resolves.toBeUndefined();
  });

  it.runIf(isInstalled("curl"))("curl works with the JSON gateway", async () => {
    await expect(tryGateway(store.urls[2] ?? "")).resolves.toBeUndefined();
  });
});
