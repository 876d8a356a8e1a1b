// Third-party notices: the names and licences of bundled packages, as their authors require.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const HEADING = "This program contains the following packages.\n\n";
const SEPARATOR = `\n${"-".repeat(80)}\n\n`;

/**
 * Builds the licence notices for the packages that contain these modules, excluding this repository's
 * workspaces.
 */
export function noticesOf(moduleIds) {
  const folders = new Set(moduleIds.filter((id) => id.includes("node_modules")).map(packageFolder));
  const notices = [...new Set([...folders].map(noticeOf))].sort();
  return `${HEADING}${notices.join(SEPARATOR)}`;
}

/** Lists the packages in the output of `noticesOf`, as name@version. */
export function packagesIn(notices) {
  return notices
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
