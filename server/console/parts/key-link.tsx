import { keyAddress } from "../frame/route.ts";
import { visibleName } from "./visible-name.ts";

/** A link to a key. It shows the whole path, unless it has a `name`. */
export function KeyLink({ path, name = path }: { readonly path: string; readonly name?: string }) {
  return <a href={keyAddress(path)}>{visibleName(name)}</a>;
}
