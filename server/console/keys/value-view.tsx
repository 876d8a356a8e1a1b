import { useMemo, useState } from "preact/hooks";
import { Choice } from "../parts/choice.tsx";
import { LongText } from "../parts/long-text.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { type Form, formsOf, jsonOf, shownAs, textOf } from "./value.ts";

const titles = { json: "JSON", yaml: "YAML", text: "Text", hex: "Hex" } as const;

/** Shows a value in one of its applicable formats, by default the most suitable. */
export function ValueView({ content }: { readonly content: Uint8Array<ArrayBuffer> }) {
  const [chosen, setChosen] = useState<Form | undefined>();
  const [forms, text] = useMemo(() => [formsOf(content), textOf(content)] as const, [content]);
  const form = forms.find((each) => each === chosen) ?? forms[0] ?? "hex";
  const isConverted = text !== undefined && form !== forms[0] && (form === "yaml" || form === "json");
  const shown = useMemo(() => (isConverted ? "" : shownAs(form, content)), [isConverted, form, content]);
  return (
    <div class="value">
      {forms.length > 1 && (
        <Choice
          label="Display format"
          titles={Object.fromEntries(forms.map((each) => [each, titles[each]]))}
          current={form}
          choose={setChosen}
          isSmall
        />
      )}
      {isConverted ? (
        <Converted text={text} to={form} />
      ) : (
        <LongText label="Value">{content.length === 0 ? <span class="hint">Empty</span> : shown}</LongText>
      )}
    </div>
  );
}

/** Shows JSON as YAML or vice versa. The converter is loaded on demand. */
function Converted({ text, to }: { readonly text: string; readonly to: "json" | "yaml" }) {
  const { value, problem } = useLoaded(async () => {
    const { jsonOfYaml, yamlOfJson } = await import("./yaml.ts");
    return to === "yaml" ? yamlOfJson(jsonOf(text) ?? text) : jsonOfYaml(text);
  }, [text, to]);
  if (problem !== undefined) return <p class="problem">{problem}</p>;
  return <LongText label="Value">{value}</LongText>;
}
