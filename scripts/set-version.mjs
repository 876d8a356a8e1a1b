// `npm run set-version -- 1.2.3`: writes the version into every file that names it. Works on the checkout in
// the current folder, and commits nothing.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

/** A semantic version without build metadata, since an image tag cannot contain "+". */
const NUMBER = "(?:0|[1-9]\\d*)";
const IDENTIFIER = `(?:${NUMBER}|\\d*[A-Za-z-][\\dA-Za-z-]*)`;
const VERSION = new RegExp(`^${NUMBER}(?:\\.${NUMBER}){2}(?:-${IDENTIFIER}(?:\\.${IDENTIFIER})*)?$`);

/** The files that must contain the version, each with the pattern that precedes it. */
const required = [
  ["Dockerfile", 'image\\.version="'],
  ["deploy/helm/quorate/Chart.yaml", "^version: "],
  ["deploy/helm/quorate/Chart.yaml", "^appVersion: "],
  ["deploy/kubernetes/base/kustomization.yaml", "newTag: "],
];
/** The pattern that precedes the version in image and archive names, in any document or YAML file. */
const IMAGE_OR_ARCHIVE = "\\bquorate(?::|(?:-[a-z]+)*-)";
const DOCUMENTS = ["*.md", "*.yaml", ":!CHANGELOG.md", ":!test/promises/released"];

const [version = "", ...extra] = process.argv.slice(2);
if (!VERSION.test(version) || extra.length > 0)
  fail("expected one version, such as 1.2.3 or 1.2.3-rc.1: npm run set-version -- VERSION");

const [manifest, lock] = ["package.json", "package-lock.json"].map((file) =>
  JSON.parse(readFileSync(file, "utf8")),
);
const current = manifest.version;
for (const each of [manifest, lock, lock.packages[""]]) each.version = version;
/** New contents by path. Nothing is written until every file has been read and checked. */
const changed = new Map([
  ["package.json", `${JSON.stringify(manifest, null, 2)}\n`],
  ["package-lock.json", `${JSON.stringify(lock, null, 2)}\n`],
]);

for (const [file, before] of required) {
  if (!replaceAfter(file, before)) fail(`${file} does not name the current version, ${current}`);
}
const documents = execFileSync("git", ["ls-files", "-z", "--", ...DOCUMENTS], { encoding: "utf8" });
for (const file of documents.split("\0").filter(Boolean)) replaceAfter(file, IMAGE_OR_ARCHIVE);

for (const [file, text] of changed) writeFileSync(file, text);
console.log(
  `${current} -> ${version} in ${changed.size} files. CHANGELOG.md needs a section "## ${version}".`,
);

/** Replaces the current version wherever it follows the pattern `before`. Returns whether it occurred. */
function replaceAfter(file, before) {
  const text = changed.get(file) ?? readFileSync(file, "utf8");
  const pattern = new RegExp(`(?<=${before})${current.replaceAll(".", "\\.")}(?![\\w-]|\\.\\d)`, "gm");
  if (!pattern.test(text)) return false;
  changed.set(file, text.replace(pattern, version));
  return true;
}

function fail(message) {
  process.stderr.write(`set-version: ${message}\n`);
  process.exit(1);
}
