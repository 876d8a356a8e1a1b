import { defineCommand } from "../../command.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { count } from "../../output/quantity.ts";
import { fieldLines } from "../../output/table.ts";
import { readCertificate } from "./files.ts";

const DAY_MS = 24 * 60 * 60 * 1_000;

/** `quorate cert show FILE`: prints the contents of a certificate. */
export const certShow = defineCommand({
  name: "cert show",
  summary: "Show the names and expiry of a certificate",
  details: "Exits with 1 if the certificate has expired.",
  local: "prints",
  positionals: { file: { describe: "A certificate in PEM", required: true, completes: "file" } },
  examples: [["quorate cert show certs/n1.crt", "Names, issuer, and expiry"]],
  async run({ file }, context) {
    const certificate = readCertificate(file);
    const leftMs = new Date(certificate.validTo).getTime() - Date.now();
    const days = Math.floor(leftMs / DAY_MS);
    const shown = {
      subject: certificate.subject.replace(/^CN=/, ""),
      names: certificate.subjectAltName?.replaceAll(/(DNS|IP Address):/g, "") ?? "",
      issuer: certificate.issuer.replace(/^CN=/, ""),
      until: new Date(certificate.validTo).toISOString(),
      fingerprint: certificate.fingerprint256,
    };
    const left = leftMs > 0 ? `${count(days, "day")} left` : "it has expired";
    context.output.document({ ...shown, daysLeft: days }, () =>
      fieldLines(Object.entries({ ...shown, until: `${shown.until}, ${left}` })),
    );
    if (leftMs <= 0) context.exitWith(exitCode.failed);
  },
});
