/** Describes the valid member names, for help and error messages. */
export const MEMBER_NAME_FORM = '1 to 64 letters, digits, "_", "." or "-"';

/** Whether `text` is a valid member name. */
export function isMemberName(text: string): boolean {
  return /^[\w.-]{1,64}$/.test(text);
}
