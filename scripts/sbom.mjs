// `npm run --silent sbom`: a CycloneDX SBOM of what a release installs or bundles. `npm sbom --omit dev`
// would miss the bundled packages, which are development dependencies.
import { execSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packagesIn } from "./notices.mjs";

const root = join(import.meta.dirname, "..");
const notices = globSync(join(root, "dist/**/*.THIRD-PARTY.txt"));
if (notices.length === 0) {
  process.stderr.write("sbom: there are no bundles; run `npm run build` first\n");
  process.exit(1);
}

const lock = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8"));
const installed = Object.entries(lock.packages)
  .filter(([, { dev, link }]) => !dev && !link)
  .map(([path, { name = path.split("node_modules/").at(-1), version }]) => `${name}@${version}`);
const shipped = new Set([...installed, ...notices.flatMap((file) => packagesIn(readFileSync(file, "utf8")))]);

const sbom = JSON.parse(
  execSync("npm sbom --package-lock-only --sbom-format cyclonedx", { cwd: root, maxBuffer: 2 ** 28 }),
);
sbom.components = sbom.components
  .filter((component) => shipped.has(component["bom-ref"]))
  // Scanners skip components that npm has marked as being for development.
  .map((component) => ({ ...component, scope: "required", properties: [] }));
sbom.dependencies = sbom.dependencies
  .filter(({ ref }) => shipped.has(ref))
  .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((other) => shipped.has(other)) }));
process.stdout.write(`${JSON.stringify(sbom, null, 2)}\n`);
