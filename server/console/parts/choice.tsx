interface ChoiceProps<Name extends string> {
  /** The accessible label, for screen readers. */
  readonly label: string;
  /** The label of each option. */
  readonly titles: Partial<Readonly<Record<Name, string>>>;
  readonly current: Name;
  readonly choose: (name: Name) => void;
  readonly isSmall?: boolean;
}

/** A group of toggle buttons, of which one is selected. */
export function Choice<Name extends string>(props: ChoiceProps<Name>) {
  const { label, titles, current, choose, isSmall = false } = props;
  return (
    <fieldset class={`tabs${isSmall ? " small" : ""}`}>
      <legend class="unseen">{label}</legend>
      {(Object.entries(titles) as [Name, string][]).map(([name, title]) => (
        <button key={name} type="button" aria-pressed={name === current} onClick={() => choose(name)}>
          {title}
        </button>
      ))}
    </fieldset>
  );
}
