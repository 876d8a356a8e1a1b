import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";

// Tests the versioning and release scripts on a copy of their input files, with a fake npm.

const root = join(import.meta.dirname, "../..");
const { checkTag, pack, publish } = await import(join(root, "scripts/release-steps.mjs"));
const { version }: { version: string } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
let copy: string;

const git = (cwd: string, ...args: string[]): string => execFileSync("git", args, { cwd, encoding: "utf8" });
const read = (file: string): string => readFileSync(join(copy, file), "utf8");
const setVersion = (...args: string[]): { status: number | null; stderr: string } =>
  spawnSync(process.execPath, [join(root, "scripts/set-version.mjs"), ...args], {
    cwd: copy,
    encoding: "utf8",
  });

function edit(file: string, from: string, to: string): void {
  expect(read(file)).toContain(from);
  writeFileSync(join(copy, file), read(file).replace(from, to));
}

beforeEach(() => {
  copy = mkdtempSync(join(tmpdir(), "quorate-release-"));
  const files = git(root, "ls-files", "*package*.json", "*.md", "*.yaml", "Dockerfile", ":!test");
  for (const file of files.trim().split("\n")) cpSync(join(root, file), join(copy, file));
  git(copy, "init", "--quiet");
  git(copy, "add", "--force", ".");
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(copy, { recursive: true, force: true });
});

describe("set-version", () => {
  it("set-version updates every manifest, image name and archive name, and nothing else", () => {
    expect(setVersion("97.8.9-rc.1").status).toBe(0);
    const grep = ["grep", "-lwF", version, "--", "*package.json", "Dockerfile", "deploy"];
    expect(spawnSync("git", grep, { cwd: copy, encoding: "utf8" })).toMatchObject({ status: 1, stdout: "" });
    expect(git(copy, "grep", "-h", "\\.tgz", "docs")).toContain("quorate-sdk-97.8.9-rc.1.tgz");
    expect(JSON.parse(read("package-lock.json")).packages[""].version).toBe("97.8.9-rc.1");
    expect(setVersion(version).status).toBe(0);
    expect(git(copy, "diff", "--name-only")).toBe("");
  });

  it.each([[], ["v1.2.3"], ["1.2"], ["01.2.3"], ["1.2.3+build"], ["1.2.3", "4.5.6"]])(
    "set-version requires exactly one valid version argument (%#)",
    (...args) => {
      expect(setVersion(...args)).toMatchObject({ status: 1, stderr: expect.stringContaining("1.2.3-rc.1") });
    },
  );

  it("set-version changes nothing if a required file lacks the current version", () => {
    edit("deploy/helm/quorate/Chart.yaml", `appVersion: ${version}`, "appVersion: other");
    expect(setVersion("97.8.9")).toMatchObject({ status: 1, stderr: expect.stringContaining("Chart.yaml") });
    expect(git(copy, "diff", "--name-only")).toBe("deploy/helm/quorate/Chart.yaml\n");
  });
});

describe("a release", () => {
  /** Puts an `npm` on PATH that appends its arguments to the file `calls`, and then runs `script`. */
  function fakeNpm(script: string): void {
    mkdirSync(join(copy, "bin"));
    writeFileSync(join(copy, "bin/npm"), `#!/bin/sh\necho "$@" >> calls\n${script}\n`, { mode: 0o755 });
    vi.stubEnv("PATH", `${join(copy, "bin")}${delimiter}${process.env.PATH}`);
  }

  it("a release requires a tag that matches the version, and a finished changelog section", () => {
    writeFileSync(
      join(copy, "CHANGELOG.md"),
      `# Changes\n\n## Unreleased\n\n## ${version}, not published yet\n`,
    );
    expect(() => checkTag(copy, "v97.8.9")).toThrow(/the tag is v97\.8\.9/);
    expect(() => checkTag(copy, `v${version}`)).toThrow(/CHANGELOG\.md needs/);
    edit("CHANGELOG.md", ", not published yet", "");
    checkTag(copy, `v${version}`);
  });

  it("the manifest names the repository only during packing, even if packing fails", () => {
    fakeNpm("cp package.json packed.json; exit 1");
    expect(() => pack(copy, copy, "https://example.com/a/b")).toThrow(/npm pack/);
    expect(JSON.parse(read("packed.json")).repository).toEqual({
      type: "git",
      url: "git+https://example.com/a/b.git",
    });
    expect(git(copy, "diff", "--name-only")).toBe("");
  });

  it.each([
    ["1.0.0", "latest"],
    ["1.0.0-rc.1", "next"],
  ])("publishes only the unpublished archives of version %s, with the dist-tag %s", (released, tag) => {
    fakeNpm(`case "$1 $2" in "view a@"*) echo ${released};; view*) exit 1;; esac`);
    const archives = new Map(["a", "b"].map((name) => [name, join(copy, `${name}.tgz`)]));
    const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
    publish(copy, archives, released);
    expect(log.mock.calls).toEqual([[`a@${released} is published already`]]);
    expect(read("calls").match(/^publish.*/gm)).toEqual([`publish ${archives.get("b")} --tag ${tag}`]);
  });
});
