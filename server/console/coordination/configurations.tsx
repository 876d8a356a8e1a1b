import { useState } from "preact/hooks";
import { type Entry, type Me, numberOf } from "../api/messages.ts";
import { addressOf } from "../frame/route.ts";
import { bytesOf, textOf } from "../keys/value.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { count, counted } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useFilter } from "../parts/use-filter.tsx";
import { type FlagSwitch, SwitchFlag } from "./config-dialogs.tsx";
import { ConfigVersions } from "./config-versions.tsx";
import { flagsIn, parsed } from "./flags.ts";
import { SearchSummary } from "./search-summary.tsx";
import { useFound } from "./use-found.ts";

interface Configuration {
  readonly path: string;
  readonly documents: readonly Entry[];
  readonly hasSchema: boolean;
  /** The document with feature flags, if there is one. */
  readonly flags?: Entry;
}

/** Lists the published configurations, with their documents, feature flags and earlier versions. */
export function Configurations({ me }: { readonly me: Me }) {
  const filter = useFilter("Filter configurations", "Name, or the /path to search");
  const configurations = useFound<Configuration>("configurations", me, filter.text);
  const shown = configurations.value?.found.filter(({ path }) => filter.matches(path)) ?? [];
  return (
    <>
      {filter.field}
      <SearchSummary
        me={me}
        search={configurations}
        filter={filter.text}
        shown={shown.length}
        none="No configurations are published"
      >
        Try <code>npx quorate config set /config/shop limits '{'{"requests": 100}'}'</code>
      </SearchSummary>
      <ul class="cards">
        {shown.map((each) => (
          <ConfigurationCard key={each.path} configuration={each} changed={configurations.reload} />
        ))}
      </ul>
    </>
  );
}

function ConfigurationCard({
  configuration,
  changed,
}: {
  readonly configuration: Configuration;
  readonly changed: () => void;
}) {
  const { path, documents, hasSchema, flags } = configuration;
  const [isOpen, setOpen] = useState(false);
  return (
    <li class="card">
      <header>
        <h2>
          <a href={addressOf("keys", path)}>{path}</a>
        </h2>
        <span class="hint">
          {counted(documents.length, "document")}
          {hasSchema && ", validated by a schema"}
        </span>
      </header>
      <ul class="instances">
        {documents.map((document) => (
          <li key={document.path}>
            <a href={addressOf("keys", document.path)}>{document.path.slice(path.length + 1)}</a>
            <span class="hint">revision {count(numberOf(document.modRevision))}</span>
          </li>
        ))}
      </ul>
      {flags !== undefined && <Flags entry={flags} of={path} changed={changed} />}
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Versions</summary>
        {isOpen && (
          <ConfigVersions
            path={path}
            state={documents.map(({ modRevision }) => modRevision).join()}
            changed={changed}
          />
        )}
      </details>
    </li>
  );
}

function Flags({
  entry,
  of,
  changed,
}: {
  readonly entry: Entry;
  readonly of: string;
  readonly changed: () => void;
}) {
  const [switched, setSwitched] = useState<FlagSwitch | undefined>();
  if (parsed(textOf(bytesOf(entry.value)) ?? "") === undefined) {
    return (
      <p class="banner wrong">The document with the flags is not valid JSON. Correct it, or roll back.</p>
    );
  }
  const flags = flagsIn(entry);
  if (flags.length === 0) return null;
  return (
    <>
      <Table label={`Flags of ${of}`} columns={["Flag", "State", "Default", "Variants", ""]}>
        {flags.map(({ name, isOn, byDefault, variants, hasRules }) => (
          <tr key={name}>
            <td>{name}</td>
            <td>
              <span class={`badge ${isOn ? "leader" : ""}`}>{isOn ? "enabled" : "disabled"}</span>
            </td>
            <td>{byDefault || "set by the application"}</td>
            <td>
              {variants.join(", ")}
              {hasRules && <span class="hint">, with targeting rules</span>}
            </td>
            <td class="actions">
              <ChangeButton onClick={() => setSwitched({ entry, name, enable: !isOn })}>
                {isOn ? "Disable…" : "Enable…"}
              </ChangeButton>
            </td>
          </tr>
        ))}
      </Table>
      {switched !== undefined && (
        <SwitchFlag {...switched} done={changed} close={() => setSwitched(undefined)} />
      )}
    </>
  );
}
