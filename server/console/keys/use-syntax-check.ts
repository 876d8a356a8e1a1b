import { useMemo } from "preact/hooks";
import { useLoaded } from "../parts/use-loaded.ts";
import type { Language } from "./value.ts";

/** Validates a text. The parsers are loaded on demand, so `isChecked` is false at first. */
export function useSyntaxCheck(language: Language, text: string) {
  const { value: parsers, problem } = useLoaded(() => import("./syntax.ts"), []);
  const message = useMemo(() => parsers?.syntaxProblem(language, text)?.message, [parsers, language, text]);
  if (language === "text" || problem === undefined)
    return { isChecked: language === "text" || parsers !== undefined, syntaxError: message };
  return { isChecked: true, syntaxError: "The syntax could not be checked. Reload the page." };
}
