import type { ComponentProps } from "preact";

interface TextFieldProps extends Pick<ComponentProps<"input">, "value" | "placeholder" | "spellcheck"> {
  readonly label: string;
  readonly change: (value: string) => void;
}

/** A labelled text input that must be filled in. */
export function TextField({ label, change, ...input }: TextFieldProps) {
  return (
    <label>
      {label}
      <input {...input} required onInput={(event) => change(event.currentTarget.value)} />
    </label>
  );
}
