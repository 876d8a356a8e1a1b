// The steps of a release. Each takes the root of the checkout, and throws an Error that says what to do.
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The version of both packages. */
export function versionOf(root) {
  return JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
}

/** Checks that a git tag names the version of the packages, and that the changelog has that version. */
export function checkTag(root, tag) {
  const version = versionOf(root);
  if (tag !== `v${version}`) throw new Error(`the tag is ${tag}, but the packages are at ${version}`);
  const headings = readFileSync(join(root, "CHANGELOG.md"), "utf8").split(/\r?\n/);
  if (!headings.includes(`## ${version}`))
    throw new Error(`CHANGELOG.md needs the heading "## ${version}", with nothing after the version`);
}

/**
 * Builds and packs both packages into `folder`, and returns the path of each archive by package name.
 *
 * npm accepts a provenance statement only if `repository` names the repository that publishes. So if `url` is
 * given, the manifest contains it while they are built and packed.
 */
export function pack(root, folder, url) {
  const file = join(root, "package.json");
  const original = readFileSync(file, "utf8");
  try {
    if (url !== undefined) {
      const repository = { type: "git", url: `git+${url}.git` };
      writeFileSync(file, `${JSON.stringify({ ...JSON.parse(original), repository }, null, 2)}\n`);
    }
    // Packing the root builds the other package.
    for (const source of [".", "./dist/sdk"])
      npm(root, ["pack", source, "--loglevel=warn", "--pack-destination", folder]);
  } finally {
    writeFileSync(file, original);
  }
  const version = versionOf(root);
  return new Map([
    ["quorate", join(folder, `quorate-${version}.tgz`)],
    ["@quorate/sdk", join(folder, `quorate-sdk-${version}.tgz`)],
  ]);
}

/**
 * Publishes the archives in order. It skips those that the registry has, so that an interrupted release can
 * be run again. A prerelease gets the dist-tag `next`.
 */
export function publish(root, archives, version) {
  for (const [name, archive] of archives) {
    const found = spawnSync("npm", ["view", `${name}@${version}`, "version"], {
      cwd: root,
      encoding: "utf8",
    });
    if (found.status === 0 && found.stdout.trim() === version)
      console.log(`${name}@${version} is published already`);
    else npm(root, ["publish", archive, "--tag", version.includes("-") ? "next" : "latest"]);
  }
}

function npm(root, args) {
  execFileSync("npm", args, { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
}
