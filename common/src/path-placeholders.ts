// Placeholders with which a path in a file can begin, so that its folder works wherever it is copied.

/** Stands for the directory of the file that contains it. */
export const CONFIG_DIR = `\${config-dir}`;
/** Stands for a node's data directory, wherever that option is set. */
export const DATA_DIR = `\${data-dir}`;

/** Replaces `placeholder` with `directory` if it is the first segment of `path`. */
export function expandPlaceholder(path: string, placeholder: string, directory: string): string {
  const isUsed = path === placeholder || path.startsWith(`${placeholder}/`);
  return isUsed ? `${directory}${path.slice(placeholder.length)}` : path;
}
