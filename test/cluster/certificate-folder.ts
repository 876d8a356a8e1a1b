import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { cli } from "../cli/cli-run.ts";

/** The certificates that a client presents and trusts. */
export interface ClientTls {
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
}

/**
 * A temporary folder with two CAs and their certificates, created by `quorate cert` and removed on disposal.
 */
export class CertificateFolder implements Disposable {
  readonly path = mkdtempSync(join(tmpdir(), "quorate-certificates-"));
  readonly #flags = new Map<string, readonly string[]>();

  /** Creates the authorities, and certificates for nodes and clients with these names. */
  static async make(nodes: readonly string[], clients: readonly string[]): Promise<CertificateFolder> {
    const folder = new CertificateFolder();
    await folder.run("init");
    for (const name of nodes) await folder.issueNode(name);
    for (const name of clients) await folder.run("client", name);
    return folder;
  }

  /** Runs `quorate cert` on the folder, and returns its output. */
  async run(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await cli(["cert", ...args, "--dir", this.path]);
    if (code !== 0 || stderr !== "") throw new Error(`quorate cert ${args.join(" ")}: ${code} ${stderr}`);
    return stdout;
  }

  /** Issues a node's certificates. `options` are passed to `quorate cert node`. */
  async issueNode(name: string, ...options: readonly string[]): Promise<void> {
    const flags = (await this.run("node", name, ...options)).split(/[\s\\]+/).filter(Boolean);
    this.#flags.set(name, flags);
  }

  /** Returns a node's TLS flags. */
  readonly flagsOf = (name: string): readonly string[] => this.#flags.get(name) ?? [];

  file(name: string): string {
    return join(this.path, name);
  }

  read(name: string): Buffer {
    return readFileSync(this.file(name));
  }

  clientTls(name: string): ClientTls {
    const [cert, key] = [this.read(`client-${name}.crt`), this.read(`client-${name}.key`)];
    return { ca: this.read("ca.crt"), cert, key };
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}
