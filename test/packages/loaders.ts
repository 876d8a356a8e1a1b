/** A way in which an application loads the package. */
export interface Loader {
  readonly name: string;
  readonly keyword: "import" | "require";
  /** The flags of Node.js. */
  readonly flags: readonly string[];
}

export const loaders: readonly Loader[] = [
  { name: "import", keyword: "import", flags: [] },
  { name: "require", keyword: "require", flags: [] },
  // Jest's `require` cannot load ES modules either.
  { name: "require without ES modules", keyword: "require", flags: ["--no-experimental-require-module"] },
];
