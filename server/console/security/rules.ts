/** A rule of a role, as the protocol has it. */
export interface Rule {
  readonly deny?: boolean;
  readonly rights?: readonly string[];
  readonly path: string;
  readonly recursive?: boolean;
}

export const rights = ["list", "read", "watch", "write", "delete", "quota"] as const;

/** "read, watch on /app and below". */
export function textOfRule({ deny = false, rights: about = [], path, recursive = false }: Rule): string {
  const names = about.map((right) => right.replace("RIGHT_", "").toLowerCase()).join(", ");
  const place = !recursive ? path : path === "/" ? "everything" : `${path} and below`;
  return `${deny ? "never " : ""}${names} on ${place}`;
}

export function wireRight(right: string): string {
  return `RIGHT_${right.toUpperCase()}`;
}

/** A place as the cluster takes it. A slash at its end means all below it, as on the command line. */
export function placeOf(path: string, recursive = false): { path: string; recursive: boolean } {
  const isSubtree = path.length > 1 && path.endsWith("/");
  return isSubtree ? { path: path.slice(0, -1), recursive: true } : { path, recursive };
}
