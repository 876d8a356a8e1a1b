// Writes README.md, CHANGELOG.md and LICENSE into the package in the current directory. The README is
// assembled from sections of the repository's docs. npm runs this before packing.
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
/** Headings of the sections about each package. */
const sections = {
  "@quorate/cli": ["The command line"],
  "@quorate/sdk": ["A tour", "Limits"],
  "@quorate/server": ["Start the cluster", "Limits"],
  "@quorate/testing": ["Testing your application"],
  "@quorate/jepsen-style": ["Running real servers under faults", "The check command"],
};

const { name, description } = JSON.parse(readFileSync("package.json", "utf8"));
const [introduction = "", ...parts] = [
  "README.md",
  "docs/sdk.md",
  "docs/frameworks.md",
  "docs/production.md",
  "docs/kubernetes.md",
  "jepsen-style/MANUAL.md",
  "docs/checker.md",
].flatMap((file) => readFileSync(join(root, file), "utf8").split(/^(?=## )/m));
const [, about = ""] = introduction.split("\n\n");
const own = (sections[name] ?? []).map((heading) => {
  const found = parts.find((part) => part.startsWith(`## ${heading}\n`));
  if (found === undefined) throw new Error(`there is no section "${heading}", which ${name} shows`);
  return found;
});
// Adapt the docs to a standalone package: their examples import from `quorate`, and their relative links
// point outside the package.
const text = [`# ${name}\n\n${description}\n\nQuorate is a ${about.slice(2)}\n\n`, ...own]
  .join("")
  .replaceAll('from "quorate/testing"', 'from "@quorate/testing"')
  .replace(/(?<=from ")quorate(?=["/])/g, "@quorate/sdk")
  .replace(/\[([^\]]+)\]\(#[^)]+\)/g, "$1")
  .replace(/\[([^\]]+)\]\((?!https?:)([^)]+)\)/g, (_, words, path) =>
    words === path ? `\`${path}\` in the repository` : `${words} (\`${path}\` in the repository)`,
  );
writeFileSync("README.md", text);
for (const file of ["CHANGELOG.md", "LICENSE"]) copyFileSync(join(root, file), file);
