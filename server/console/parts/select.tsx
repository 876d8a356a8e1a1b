interface SelectProps<Name> {
  readonly label: string;
  readonly options: readonly (readonly [name: Name, title: string])[];
  readonly value: Name;
  readonly choose: (name: Name) => void;
}

/** A labelled list from which one option is selected. */
export function Select<Name extends string>({ label, options, value, choose }: SelectProps<Name>) {
  return (
    <label class="against">
      {label}
      <select
        value={value}
        onChange={(event) => choose(options[event.currentTarget.selectedIndex]?.[0] ?? value)}
      >
        {options.map(([name, title]) => (
          <option key={name} value={name}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}
