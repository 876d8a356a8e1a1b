/**
 * Formats an argument's name for errors as the help does: `--limit` for an option, upper case for a
 * positional argument.
 */
export function argumentName(name: string): string {
  return name === name.toUpperCase() ? name : `--${name}`;
}
