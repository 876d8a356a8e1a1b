import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../simulator/build/bundle.ts";
import { type Installation, retry, run } from "./installation.ts";

/**
 * The CAs of a test run. All its Helm releases share them, so TLS does not isolate the clusters from each
 * other.
 */
export class Certificates {
  readonly #dir: string;

  constructor(dir: string) {
    this.#dir = dir;
    this.#cert("init");
  }

  /**
   * Issues certificates and stores them in two formats: cert-manager's and the one that `tlsSecret` expects.
   */
  issue(installation: Installation, days: number): void {
    const hosts = [
      `*.quorate-peers.${installation.namespace}.svc`,
      ...[0, 1, 2, 3, 4].map((at) => `quorate-${at}.quorate-peers`),
    ];
    this.#cert(
      "node",
      "quorate",
      "--force",
      "--days",
      String(days),
      ...hosts.flatMap((host) => ["--host", host]),
    );
    const all: Record<string, string> = {};
    for (const [secret, own, ca] of [
      ["client-tls", "quorate", "ca"],
      ["peer-tls", "quorate-peer", "peer-ca"],
    ] as const) {
      for (const file of [`${own}.crt`, `${own}.key`, `${ca}.crt`, `${ca}.crl`])
        all[file] = readFileSync(join(this.#dir, file), "base64");
      const data = { "tls.crt": all[`${own}.crt`], "tls.key": all[`${own}.key`], "ca.crt": all[`${ca}.crt`] };
      installation.apply("Secret", secret, { type: "kubernetes.io/tls", data });
    }
    installation.apply("Secret", "all-tls", { data: all });
  }

  /** Resolves when both ports of every node present the certificates that were issued last. */
  async awaitInUse(installation: Installation): Promise<void> {
    for (const { metadata } of installation.pods()) {
      for (const [port, folder, file] of [
        [7400, "/tls", "quorate.crt"],
        [7401, "/peer-tls", "quorate-peer.crt"],
      ] as const) {
        const { fingerprint256 } = new X509Certificate(readFileSync(join(this.#dir, file)));
        const script = `const [ca, cert, key] = ["ca.crt", "tls.crt", "tls.key"].map((file) => fs.readFileSync("${folder}/" + file));
          const socket = tls.connect(${port}, "127.0.0.1", { ca, cert, key }, () => {
            console.log(socket.getPeerCertificate().fingerprint256);
            socket.destroy();
          });`;
        await retry(() =>
          assert.equal(
            installation.kubectl("exec", metadata?.name ?? "", "--", "node", "-e", script).trim(),
            fingerprint256,
          ),
        );
      }
    }
  }

  #cert(...args: string[]): void {
    run(process.execPath, [join(root, "dist/cli/main.js"), "cert", ...args, "--dir", this.#dir]);
  }
}
