// Writes README.md, CHANGELOG.md and LICENSE into the package in the current directory. The README is
// assembled from sections of the repository's docs. npm runs this before packing.
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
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
].flatMap((file) => withoutLinks(file).split(/^(?=## )/m));
const [, about = ""] = introduction.split("\n\n");
const own = (sections[name] ?? []).map((heading) => {
  const found = parts.find((part) => part.startsWith(`## ${heading}\n`));
  if (found === undefined) throw new Error(`there is no section "${heading}", which ${name} shows`);
  return found;
});
// The examples of the docs import from `quorate`.
const text = [`# ${name}\n\n${description}\n\nQuorate is a ${about.slice(2)}\n\n`, ...own]
  .join("")
  .replaceAll('from "quorate/testing"', 'from "@quorate/testing"')
  .replace(/(?<=from ")quorate(?=["/])/g, "@quorate/sdk");
writeFileSync("README.md", text);
for (const file of ["CHANGELOG.md", "LICENSE"]) copyFileSync(join(root, file), file);

/** Reads a page, and replaces its relative links, which would point outside the package, with their paths. */
function withoutLinks(page) {
  return readFileSync(join(root, page), "utf8")
    .replace(/^!\[.*\n+/gm, "")
    .replace(/\[([^\]]+)\]\((?!https?:)([^)]+)\)/g, (_, words, target) => {
      const path = target.startsWith("#") ? page + target : posix.join(posix.dirname(page), target);
      return `${words} (\`${path}\` in the repository)`;
    });
}
