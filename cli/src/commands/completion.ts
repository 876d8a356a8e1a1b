import { defineCommand } from "../command.ts";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

const shells = ["bash", "zsh", "fish"] as const;
type Shell = (typeof shells)[number];

/**
 * `quorate completion SHELL`: prints a shell completion script for commands, options, keys, members and
 * leases.
 */
export const completion = defineCommand({
  name: "completion",
  summary: "Print a script that completes commands and keys in your shell",
  local: true,
  positionals: { shell: { describe: "The shell (default: taken from $SHELL)", choices: shells } },
  examples: [
    ['eval "$(quorate completion bash)"', "In ~/.bashrc"],
    ['eval "$(quorate completion zsh)"', "In ~/.zshrc, after compinit"],
    ["quorate completion fish | source", "In ~/.config/fish/config.fish"],
  ],
  async run(argv, { terminal }) {
    const named = argv.shell ?? terminal.env.SHELL?.split("/").at(-1);
    const shell = shells.find((each) => each === named);
    if (shell === undefined) {
      throw new CommandFailure(exitCode.usage, `completion: specify a shell, one of ${shells.join(", ")}`);
    }
    terminal.out(scripts[shell]);
  },
});

/** No space follows a completed directory, since its path can continue. */
const scripts: Readonly<Record<Shell, string>> = {
  bash: `_quorate() {
  local line word words quote=
  # COMP_WORDS would be split at colons, which endpoints and keys have.
  # Without -r, so that a space after a backslash splits nothing.
  read -a words <<< "\${COMP_LINE:0:COMP_POINT}"
  [[ "\${COMP_LINE:0:COMP_POINT}" == *[!\\\\]' ' ]] && words+=('')
  local typed="\${words[\${#words[@]}-1]}"
  # The shell keeps an opening quote, and puts what is completed behind it.
  if [[ "$typed" == [\\'\\"]* ]]; then
    quote=1 typed="\${typed:1}"
    words[\${#words[@]}-1]="$typed"
  fi
  # It replaces only what follows the last colon or equals sign.
  local cut=
  [[ -z "$quote" ]] && cut="\${typed%"\${typed##*[:=]}"}"
  COMPREPLY=()
  while IFS= read -r line; do
    word="\${line%%$'\\t'*}"
    [[ "$word" == */ ]] && compopt -o nospace
    word="\${word#"$cut"}"
    [[ -z "$quote" ]] && word="$(printf '%q' "$word")"
    COMPREPLY+=("$word")
  done < <("\${words[0]}" complete -- "\${words[@]:1}" 2>/dev/null)
}
complete -o default -F _quorate quorate
`,
  zsh: `_quorate() {
  local line word
  local -a plain directories
  for line in "\${(@f)$(\${words[1]} complete -- "\${(@Q)words[2,CURRENT]}" 2>/dev/null)}"; do
    word="\${line%%$'\\t'*}"
    [[ -z "$word" ]] && continue
    if [[ "$word" == */ ]]; then directories+=("$word"); else plain+=("$word"); fi
  done
  if (( \${#plain} + \${#directories} == 0 )); then _files; return; fi
  compadd -S '' -- "\${directories[@]}"
  compadd -- "\${plain[@]}"
}
compdef _quorate quorate
`,
  fish: `complete -c quorate -f -a '(set -l words (commandline -opc | string unescape); quorate complete -- $words[2..-1] (commandline -ct | string unescape) 2>/dev/null)'
complete -c quorate -n '__fish_seen_argument -s f -l file' -F
`,
};
