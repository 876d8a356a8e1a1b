// The steps of a release. Each takes the root of the checkout, and throws an Error that says what to do.
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readPackages } from "./workspaces.mjs";

/** The published packages, in dependency order. */
export function publicPackages(root) {
  const packages = readPackages(root);
  const { version } = packages[0].manifest;
  const byName = new Map(packages.map((each) => [each.manifest.name, each]));
  const ordered = new Set();
  const add = (each) => {
    const { name, dependencies, optionalDependencies, peerDependencies } = each.manifest;
    const mismatch = `run npm run set-version -- ${version}`;
    if (each.manifest.version !== version) throw new Error(`${name} is not at ${version}: ${mismatch}`);
    for (const [other, range] of Object.entries({
      ...dependencies,
      ...optionalDependencies,
      ...peerDependencies,
    })) {
      const needed = byName.get(other);
      if (needed === undefined) continue;
      if (needed.manifest.private)
        throw new Error(`${name} depends on ${other}, which is private: bundle it, as a devDependency`);
      if (range !== version) throw new Error(`${name} depends on ${other} ${range}: ${mismatch}`);
      add(needed);
    }
    ordered.add(each);
  };
  for (const each of packages) if (!each.manifest.private) add(each);
  return [...ordered];
}

/** Checks that a git tag names the version of the packages, and that the changelog has that version. */
export function checkTag(root, tag) {
  const { version } = readPackages(root)[0].manifest;
  if (tag !== `v${version}`) throw new Error(`the tag is ${tag}, but the packages are at ${version}`);
  const headings = readFileSync(join(root, "CHANGELOG.md"), "utf8").split(/\r?\n/);
  if (!headings.includes(`## ${version}`))
    throw new Error(`CHANGELOG.md needs the heading "## ${version}", with nothing after the version`);
}

/**
 * Packs the packages into `folder`, and returns the path of each archive by package name.
 *
 * npm accepts a provenance statement only if `repository` names the repository that publishes. So if `url` is
 * given, the manifests contain it while they are packed.
 */
export function pack(root, packages, folder, url) {
  const archives = new Map();
  for (const { folder: directory, manifest } of packages) {
    const file = join(root, directory, "package.json");
    const original = readFileSync(file);
    try {
      if (url !== undefined) {
        const repository = { type: "git", url: `git+${url}.git`, directory: directory || undefined };
        writeFileSync(file, `${JSON.stringify({ ...manifest, repository }, null, 2)}\n`);
      }
      const workspace = directory === "" ? [] : ["--workspace", manifest.name];
      npm(root, ["pack", "--loglevel=warn", ...workspace, "--pack-destination", folder]);
    } finally {
      if (url !== undefined) writeFileSync(file, original);
    }
    const name = manifest.name.replace("@", "").replace("/", "-");
    archives.set(manifest.name, join(folder, `${name}-${manifest.version}.tgz`));
  }
  return archives;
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
