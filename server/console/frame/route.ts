import { useEffect, useState } from "preact/hooks";

/** The pages, in the order of the navigation. */
export const pages = ["cluster", "keys", "coordination", "security"] as const;
export type Page = (typeof pages)[number];

/** The current location: a page, and the selection within it. */
export interface Route {
  readonly page: Page;
  /** A key path on the keys page, or a tab name on other pages; "" for none. */
  readonly rest: string;
  /** The past revision shown on the Keys page. Absent when the current state is shown. */
  readonly revision?: number;
}

export function routeOf(hash: string): Route {
  const [, name = "", rest = "", query] = /^#\/([a-z]*)([^?]*)(.*)$/.exec(hash) ?? [];
  const page = pages.find((each) => each === name) ?? "cluster";
  let decoded = "";
  try {
    decoded = decodeURIComponent(rest);
  } catch {
    // A truncated or mistyped URL falls back to the page itself.
  }
  const revision = Number(new URLSearchParams(query).get("revision"));
  const isPast = Number.isSafeInteger(revision) && revision > 0;
  // A directory may have a trailing slash. In a key that is not a path, the slash is part of the name.
  const target = decoded.startsWith("//") ? decoded.slice(2) : decoded.replace(/\/+$/, "");
  return { page, rest: target, ...(isPast && { revision }) };
}

/** Non-path keys, such as "etcd:foo", are prefixed with two slashes, which no path starts with. */
export function addressOf(page: Page, rest = ""): string {
  const begin = rest === "" || rest.startsWith("/") ? "" : "//";
  return `#/${page}${begin}${rest.split("/").map(encodeURIComponent).join("/")}`;
}

/** Returns the URL of a key at `revision` (0 for the latest), which defaults to the revision being viewed. */
export function keyAddress(path: string, revision = routeOf(location.hash).revision ?? 0): string {
  return `${addressOf("keys", path)}${revision === 0 ? "" : `?revision=${revision}`}`;
}

export function useRoute(): Route {
  const [route, setRoute] = useState(() => routeOf(location.hash));
  useEffect(() => {
    const follow = (): void => setRoute(routeOf(location.hash));
    addEventListener("hashchange", follow);
    // The URL may have changed since the page was rendered.
    follow();
    return () => removeEventListener("hashchange", follow);
  }, []);
  return route;
}
