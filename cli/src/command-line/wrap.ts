import wrapAnsi from "wrap-ansi";

/** Wraps text at word boundaries. Words wider than `width` are not split. */
export function wrapped(text: string, width: number): string[] {
  return wrapAnsi(text, width).split("\n");
}
