import { hierarchy, treemap } from "d3-hierarchy";

/** One item in the treemap, such as a directory, with its size in bytes. */
export interface Part {
  readonly name: string;
  readonly bytes: number;
}

/** The position of a tile, in percent of the width and height. */
export interface Tile<Of extends Part> {
  readonly part: Of;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** The aspect ratio of the treemap. */
const RATIO = 1.8;

/** Lays out tiles in proportion to their bytes, largest first. Empty parts are omitted. */
export function tilesOf<Of extends Part>(parts: readonly Of[]): Tile<Of>[] {
  const root = hierarchy<{ readonly part?: Of; readonly parts?: readonly { readonly part: Of }[] }>(
    { parts: parts.filter(({ bytes }) => bytes > 0).map((part) => ({ part })) },
    ({ parts: children }) => children,
  )
    .sum(({ part }) => part?.bytes ?? 0)
    .sort((a, b) => (b.value ?? 0) - (a.value ?? 0));
  const laid = treemap<typeof root.data>().size([100 * RATIO, 100])(root);
  return laid.leaves().flatMap(({ data: { part }, x0, x1, y0, y1 }) => {
    const at = { left: x0 / RATIO, top: y0, width: (x1 - x0) / RATIO, height: y1 - y0 };
    return part === undefined ? [] : [{ part, ...at }];
  });
}
