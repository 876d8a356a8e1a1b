import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
/** Folders that contain no project files. */
const ignoredFolders = new Set(["node_modules", "dist", ".git", ".quorate", "jepsen-runs"]);

/** Lists the files under a folder, as paths relative to the repository root. */
function filesBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((item) => {
    const path = join(folder, item.name);
    if (item.isDirectory()) return ignoredFolders.has(item.name) ? [] : filesBelow(path);
    return [path];
  });
}

const isPage = (path: string): boolean => path.endsWith(".md");
const documents = filesBelow("docs").filter(isPage);
/** Matches the results of tests, and the records of earlier releases. */
const records = /^(?:test-results|test\/promises\/released)\//;
const files = filesBelow(".").filter((file) => !records.test(file));
const pages = files.filter(isPage);
const sources = files.filter((file) => !isPage(file) && !file.endsWith(".test.ts"));

function textOf(page: string): string {
  return readFileSync(join(root, page), "utf8").replace(/^```[\s\S]*?^```$/gm, "");
}

/** A file of the repository, and an anchor in it or "". */
interface Link {
  readonly file: string;
  readonly heading: string;
}

/** A page's links within the repository. */
function linksOf(page: string): Link[] {
  return [...textOf(page).matchAll(/\]\((?![a-z]+:)([^)#\s]*)#?([^)\s]*)\)/g)].map(
    ([, path = "", heading = ""]) => ({
      file: path === "" ? page : join(dirname(page), path),
      heading,
    }),
  );
}

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");
}

/** The anchors of a page's headings. */
function headingsOf(page: string): string[] {
  return [...textOf(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) => anchorOf(heading));
}

function isDead({ file, heading }: Link): boolean {
  return !existsSync(join(root, file)) || (heading !== "" && !headingsOf(file).includes(heading));
}

it("every link points to an existing file and heading", () => {
  const dead = pages.flatMap((page) =>
    linksOf(page)
      .filter(isDead)
      .map(({ file, heading }) => `${page}: ${file}#${heading}`),
  );
  expect(dead).toEqual([]);
});

/** Matches `docs/page.md`, `docs/page.md#anchor` and `"Heading" in docs/page.md`, also across comment lines. */
const mention =
  /(?:"([^"\n]+)"[\s#*]+in[\s#*]+)?(?<![\w/.-])((?:cli|common|deploy|docs|jepsen-style|proto|scripts|sdk|server|test)\/[\w/-]+\.md)(?:#([\w-]+))?/g;

function mentionsIn(text: string): Link[] {
  return [...text.matchAll(mention)].map(([, title = "", file = "", heading = anchorOf(title)]) => ({
    file,
    heading,
  }));
}

// The links in the advice for server options are checked above, as part of docs/reference/options.md.
it("every page and heading that a message or a deployment file names exists", () => {
  const named = sources.flatMap((source) =>
    mentionsIn(readFileSync(join(root, source), "utf8")).map((link) => ({ source, ...link })),
  );
  expect(named.filter(({ heading }) => heading !== "").length).toBeGreaterThan(3);
  expect(named.filter(isDead)).toEqual([]);
});

it("every runbook that a message, an alert or a page names exists", () => {
  const named = [...sources, ...pages].flatMap((source) =>
    [...readFileSync(join(root, source), "utf8").matchAll(/quorate runbook ([a-z-]+)/g)].map(([, name]) => ({
      source,
      file: `docs/runbooks/${name}.md`,
      heading: "",
    })),
  );
  expect(named.length).toBeGreaterThan(30);
  expect(named.filter(isDead)).toEqual([]);
});

it("every document is reachable from the README", () => {
  const found = new Set(["README.md"]);
  for (const page of found) {
    for (const { file } of linksOf(page)) if (isPage(file)) found.add(file);
  }
  expect(documents.length).toBeGreaterThan(10);
  expect(documents.filter((page) => !found.has(page))).toEqual([]);
});

it("every test that a document mentions exists", () => {
  const tests = files.filter((file) => file.endsWith(".test.ts"));
  const names = new Set([...tests, ...tests.map((file) => basename(file))]);
  const gone = pages.flatMap((page) =>
    [...textOf(page).matchAll(/`([\w./-]+\.test\.ts)`/g)].flatMap(([, name = ""]) =>
      names.has(name) ? [] : [`${page}: ${name}`],
    ),
  );
  expect(gone).toEqual([]);
});
