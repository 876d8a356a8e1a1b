import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../cli/cli-run.ts";
import { codeBlocks } from "../readme/code-block.ts";
import { pastes } from "./pastes.ts";

/** A command exactly as it appears in a runbook. */
export interface PageCommand {
  /** The machine to run it on, such as `n1`. */
  readonly machine: string;
  readonly line: string;
  /** Expected exit code: 0, unless the page says otherwise. */
  readonly code: number;
}

/** One page of docs/runbooks, or of another `folder` with procedures. */
export class Page {
  readonly #text: string;

  constructor(name: string, folder = "docs/runbooks") {
    this.#text = readFileSync(join(root, folder, `${name}.md`), "utf8");
  }

  /** Returns the text under a heading, without its subsections. */
  #section(heading: string): string {
    const found = this.#text.split(/^#{2,} /m).find((section) => section.startsWith(`${heading}\n`));
    if (found === undefined) throw new Error(`the page has no section "${heading}"`);
    return found;
  }

  /** Returns patterns for the log and command output that the runbook quotes. `…` matches anything. */
  symptoms(): RegExp[] {
    const lines = this.#section("Symptoms").matchAll(/^- .*?: `([^`]+)`/gm);
    return [...lines].map(
      ([, text = ""]) => new RegExp(text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&").replaceAll("…", "[^]*?")),
    );
  }

  /** Returns the inline code under a heading that matches a pattern. */
  quoted(heading: string, pattern: RegExp): string[] {
    const spans = [...this.#section(heading).matchAll(/`([^`]+)`/g)].map(([, text = ""]) => text);
    return spans.filter((text) => pattern.test(text));
  }

  /** Returns the commands under a heading in order, repeated for each machine that they must run on. */
  commands(heading: string): PageCommand[] {
    const shell = codeBlocks(this.#section(heading)).filter(({ language }) => language === "sh");
    let machines: readonly string[] = [];
    return shell.flatMap(({ code }) =>
      pastes(code).flatMap((paste) => {
        machines = paste.machines ?? machines;
        if (machines.length === 0) throw new Error(`the page does not say on which machine: ${code}`);
        return machines.flatMap((machine) =>
          paste.commands.map((line) => {
            return { machine, line, code: Number(/# exits with (\d+)/.exec(line)?.[1] ?? 0) };
          }),
        );
      }),
    );
  }
}
