import { useEffect, useState } from "preact/hooks";

/** The pages, in the order of the navigation. */
export const pages = ["cluster", "keys", "coordination", "security"] as const;
export type Page = (typeof pages)[number];

/** Where somebody is: a page, and what of it. */
export interface Route {
  readonly page: Page;
  /** On the page of keys a path, on others the name of a tab; "" for none. */
  readonly rest: string;
  /** On the page of keys, the past revision that is shown; absent for the present. */
  readonly revision?: number;
}

export function routeOf(hash: string): Route {
  const [, name = "", rest = "", query] = /^#\/([a-z]*)([^?]*)(.*)$/.exec(hash) ?? [];
  const page = pages.find((each) => each === name) ?? "cluster";
  let decoded = "";
  try {
    decoded = decodeURIComponent(rest);
  } catch {
    // An address that was cut or typed wrongly leads to the page itself.
  }
  const revision = Number(new URLSearchParams(query).get("revision"));
  const isPast = Number.isSafeInteger(revision) && revision > 0;
  // A directory may have a trailing slash. In a key that is not a path, the slash is part of the name.
  const target = decoded.startsWith("//") ? decoded.slice(2) : decoded.replace(/\/+$/, "");
  return { page, rest: target, ...(isPast && { revision }) };
}

/** Names of keys that are no paths, such as "etcd:foo", follow two slashes: no path begins so. */
export function addressOf(page: Page, rest = ""): string {
  const begin = rest === "" || rest.startsWith("/") ? "" : "//";
  return `#/${page}${begin}${rest.split("/").map(encodeURIComponent).join("/")}`;
}

/** The address of a key at a revision, 0 for the present; by default at the revision that is shown now. */
export function keyAddress(path: string, revision = routeOf(location.hash).revision ?? 0): string {
  return `${addressOf("keys", path)}${revision === 0 ? "" : `?revision=${revision}`}`;
}

export function useRoute(): Route {
  const [route, setRoute] = useState(() => routeOf(location.hash));
  useEffect(() => {
    const follow = (): void => setRoute(routeOf(location.hash));
    addEventListener("hashchange", follow);
    // It may have changed since the page was drawn.
    follow();
    return () => removeEventListener("hashchange", follow);
  }, []);
  return route;
}
