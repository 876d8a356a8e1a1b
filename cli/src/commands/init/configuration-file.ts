import { readFileSync, writeFileSync } from "node:fs";
import type { Document } from "yaml";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { keepOwner, writeAtomic } from "../../files/atomic-write.ts";
import { textIn } from "../../files/text.ts";

/** Server options by name, as the server reads them: a list is joined with commas. */
export type OptionTexts = ReadonlyMap<string, string>;

/** A node's configuration, which keeps its comments and its other options when one is changed. */
export class ConfigurationFile {
  readonly path: string;
  readonly #document: Document;

  private constructor(path: string, document: Document) {
    this.path = path;
    this.#document = document;
  }

  /** @throws CommandFailure (usage) if the file cannot be read, or is not a configuration. */
  static async read(path: string): Promise<ConfigurationFile> {
    try {
      return await ConfigurationFile.parse(textIn(readFileSync(path), path), path);
    } catch (cause) {
      const [reason] = (cause instanceof Error ? cause.message : String(cause)).split("\n");
      throw new CommandFailure(exitCode.usage, `cannot read ${path}: ${reason}`, { cause });
    }
  }

  /** Throws if the text is not a configuration. */
  static async parse(text: string, path: string): Promise<ConfigurationFile> {
    const { isMap, parseDocument } = await import("yaml");
    // As in the server, every value stays the text that was written.
    const document = parseDocument(text.replaceAll("\r\n", "\n"), { schema: "failsafe" });
    const [error] = document.errors;
    if (error !== undefined) throw error;
    if (!isMap(document.contents)) throw new Error("it must map option names to values");
    return new ConfigurationFile(path, document);
  }

  get options(): OptionTexts {
    return new Map(Object.entries(this.#document.toJS()).map(([name, value]) => [name, String(value ?? "")]));
  }

  /** Gives an option the value that it has in `source`. */
  adopt(option: string, source: ConfigurationFile): void {
    this.#document.set(option, source.#document.get(option, true));
  }

  /** Replaces the file atomically. It keeps its owner and permissions, so that its node can still read it. */
  async save(): Promise<void> {
    await writeAtomic(this.path, (draft) => {
      const text = this.#document.toString({ lineWidth: 0, flowCollectionPadding: false });
      writeFileSync(draft, text, { mode: 0o600 });
      keepOwner(draft, this.path);
    });
  }
}
