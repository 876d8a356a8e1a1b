import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";

/**
 * A single-node cluster with an audit log, an administrator and two users: `reader` can read everything, and
 * `owner` can modify "/shop".
 */
export interface SecuredCluster {
  readonly cluster: LocalCluster;
  /** A client authenticated as the administrator. */
  readonly root: Quorate;
  readonly rootToken: string;
  /** Path of the audit log. */
  readonly auditLog: string;
}

/** Starts a secured cluster for the tests of a file. */
export function securedCluster(): SecuredCluster {
  let cluster: LocalCluster;
  let root: Quorate;
  let rootToken: string;
  let folder: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "quorate-audit-"));
    cluster = await LocalCluster.start({ nodes: 1, flags: ["--audit-log", join(folder, "audit.log")] });
    // A session could not be closed once authentication is on, and every user would see it until it expires.
    await using anybody = await cluster.connect({ session: false });
    await anybody.put("/shop/orders", "1");
    await anybody.put("/bank/vault", "gold");
    ({ token: rootToken } = await anybody.auth.enable());
    // A login hashes a password, which can take seconds on a busy machine that also runs a browser.
    root = await cluster.connect({ token: rootToken, requestTimeoutMs: 60_000 });
    await root.auth.setRole("looks", { rules: [{ rights: ["read", "watch"], path: "/", recursive: true }] });
    await root.auth.setRole("shop", {
      rules: [{ rights: ["read", "watch", "write", "delete"], path: "/shop", recursive: true }],
    });
    await root.auth.setUser("reader", ["looks"]);
    await root.auth.setUser("owner", ["shop"]);
    await root.auth.setPassword("owner", "long enough");
  });

  afterAll(async () => {
    await root?.close();
    await cluster?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });
  return {
    get cluster() {
      return cluster;
    },
    get root() {
      return root;
    },
    get auditLog() {
      return join(folder, "audit.log");
    },
    get rootToken() {
      return rootToken;
    },
  };
}
