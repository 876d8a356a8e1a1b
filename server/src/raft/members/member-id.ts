/** Formats a member ID as 16 hexadecimal digits, as in logs, errors and `quorate member list`. */
export function idText(id: number): string {
  return id.toString(16).padStart(16, "0");
}
