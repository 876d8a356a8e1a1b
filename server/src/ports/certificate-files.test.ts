import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pino from "pino";
import { expect, it, onTestFinished } from "vitest";
import { CertificateFiles } from "./certificate-files.ts";
import { between, one } from "./revoked.test-support.ts";

it("warns about another CA's revocation list, at startup and on reload", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-certificate-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const paths = {
    cert: file("cay.crt", between.cay),
    key: file("cay.key", between.cayKey),
    ca: file("ca.crt", between.authority),
    crl: file("ca.crl", between.list),
  };
  const lines: string[] = [];
  const logger = pino({ level: "warn" }, { write: (line: string) => void lines.push(line) });
  const warnings = (): number => lines.filter((line) => line.includes("--client-tls-crl has no list")).length;
  const open = (): Promise<CertificateFiles> =>
    CertificateFiles.open(paths, "--client-tls", "TLSv1.2", logger);

  const files = await open();
  onTestFinished(() => files.close());
  expect(warnings()).toBe(0);
  file("ca.crl", one.list);
  await new Promise<void>((resolve) => files.follow(resolve));
  expect(warnings()).toBe(1);
  await open();
  expect(warnings()).toBe(2);
});
