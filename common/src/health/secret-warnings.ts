/** Describes the files that `readableSecrets` has found. The advice is a clause in lower case. */
export function readableSecretsWarnings(
  files: readonly string[],
): { readonly check: string; readonly problem: string; readonly advice: string }[] {
  if (files.length === 0) return [];
  return [
    {
      check: "readable secrets",
      problem: `secrets are readable by every user of the machine: ${files.join(", ")}`,
      advice:
        "make sure that the user who needs these files owns them, and run `chmod o=` on them. If their file system has no modes, as on a Windows drive, move them to one that has",
    },
  ];
}
