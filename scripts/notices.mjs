// Third-party notices: the names and licences of bundled packages, as their authors require.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

const HEADING = "This program contains the following packages.\n\n";
const SEPARATOR = `\n${"-".repeat(80)}\n\n`;

/** A plugin of the bundler that writes the notices of a bundle's packages to `NAME.THIRD-PARTY.txt`, if it has any. */
export function notices(name) {
  return {
    name: "notices",
    generateBundle(_, bundle) {
      const moduleIds = Object.values(bundle).flatMap((chunk) => chunk.moduleIds ?? []);
      const folders = new Set(
        moduleIds.filter((id) => /node_modules/.test(relative(".", id))).map(packageFolder),
      );
      if (folders.size === 0) return;
      const texts = [...new Set([...folders].map(noticeOf))].sort();
      this.emitFile({
        type: "asset",
        fileName: `${name}.THIRD-PARTY.txt`,
        source: HEADING + texts.join(SEPARATOR),
      });
    },
  };
}

/** Lists the packages in a file of notices, as name@version. */
export function packagesIn(text) {
  return text
    .slice(HEADING.length)
    .split(SEPARATOR)
    .map((notice) => notice.split(",", 1)[0].replace(" ", "@"));
}

function packageFolder(moduleId) {
  // A package may contain nested package.json files that only set the module type: those have no name.
  for (let at = dirname(moduleId.replace(/^\0/, "")); at !== dirname(at); at = dirname(at)) {
    const manifest = join(at, "package.json");
    if (existsSync(manifest) && JSON.parse(readFileSync(manifest, "utf8")).version !== undefined) return at;
  }
  throw new Error(`${moduleId} is of no package`);
}

function noticeOf(folder) {
  const { name, version, license, author } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
  const by = typeof author === "object" ? author.name : author;
  const texts = files.map((file) => readFileSync(join(folder, file), "utf8").trim());
  return `${[`${name} ${version}, ${license}${by === undefined ? "" : `, by ${by}`}`, ...texts].join("\n\n")}\n`;
}
