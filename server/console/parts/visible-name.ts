/**
 * Makes the hidden characters in a key's name visible, so that different names look different. A single space
 * between words is kept. Other spaces become "␣", and other invisible characters are shown as code points.
 */
export function visibleName(name: string): string {
  return name
    .replace(/(?! )[\p{Z}\p{Cc}\p{Cf}\u115f\u1160\u2800\u3164␣⟨]/gu, (character) => {
      return `⟨U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}⟩`;
    })
    .replace(/ {2,}|(?<=^|\/) | (?=$|\/)/g, (spaces) => "␣".repeat(spaces.length));
}
