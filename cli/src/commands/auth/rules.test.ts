import { expect, it } from "vitest";
import { parseRules, patternWarning, subtreeWarning } from "./rules.ts";

it("a rule covers the whole subtree if it denies, or if its path ends with a slash", () => {
  expect(parseRules("deny", ["read,watch:/orders", `write:/home/\${user}/`, "list:/"])).toEqual([
    { rights: ["read", "watch"], path: "/orders", recursive: true, deny: true },
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the place of the user's name
    { rights: ["write"], path: "/home/${user}", recursive: true, deny: true },
    { rights: ["list"], path: "/", recursive: true, deny: true },
  ]);
  expect(parseRules("allow", ["read:/a", "read:/a/"])).toMatchObject([
    { recursive: false },
    { recursive: true },
  ]);
});

it("patterns of other services get a warning, because they match only the literal path", () => {
  for (const path of ["/secrets/*", "/secrets*", "/secrets/**", "/a/*/b", "/secrets/*/"]) {
    expect(
      parseRules("deny", [`read:${path}`])
        .map(patternWarning)
        .join(),
      path,
    ).toContain("* is not a wildcard");
  }
  for (const path of [
    `/home/\${USER}/`,
    "/home/$USER/",
    "/home/{{identity.entity.name}}/",
    "/home/%{user}",
  ]) {
    expect(
      parseRules("allow", [`read:${path}`])
        .map(patternWarning)
        .join(),
      path,
    ).toContain("the user's name");
  }
  for (const path of ["/a/,/b/", "/a/ /b/", "/a;/b", "/a/,"]) {
    expect(
      parseRules("allow", [`read:${path}`])
        .map(patternWarning)
        .join(),
      path,
    ).toContain("a rule takes one path");
  }
});

it("a subtree that looks like a list or a pattern gets a warning that names no option", () => {
  expect(subtreeWarning("/orders")).toBeUndefined();
  for (const path of ["/a,/b", "/a/*"]) expect(subtreeWarning(path)).toMatch(/^[^-]*one literal path[^-]*$/);
});
