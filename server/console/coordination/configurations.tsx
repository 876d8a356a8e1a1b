import { useState } from "preact/hooks";
import { type Entry, type Me, numberOf } from "../api/messages.js";
import { addressOf } from "../frame/route.js";
import { count, counted } from "../parts/quantity.js";
import { Table } from "../parts/table.js";
import { Waiting } from "../parts/waiting.js";
import { ConfigVersions } from "./config-versions.js";
import { type Flag, flagsIn } from "./flags.js";
import { NotAll } from "./not-all.js";
import { NothingHere } from "./nothing-here.js";
import { useFound } from "./use-found.js";

interface Configuration {
  readonly path: string;
  readonly documents: readonly Entry[];
  readonly hasSchema: boolean;
  /** The document with feature flags, if there is one. */
  readonly flags?: Entry;
}

/** Configurations that were published, with their documents, feature flags and earlier states. */
export function Configurations({ me }: { readonly me: Me }) {
  const configurations = useFound<Configuration>("configurations", me);
  const { value } = configurations;
  if (value === undefined) return <Waiting of={configurations} />;
  if (value.found.length === 0) {
    return (
      <NothingHere me={me} none="No configuration is published">
        Try <code>npx quorate config set /config/shop limits '{'{"requests": 100}'}'</code>
      </NothingHere>
    );
  }
  return (
    <>
      <ul class="cards">
        {value.found.map((each) => (
          <ConfigurationCard key={each.path} configuration={each} />
        ))}
      </ul>
      <NotAll isAll={value.isAll} />
    </>
  );
}

function ConfigurationCard({ configuration }: { readonly configuration: Configuration }) {
  const { path, documents, hasSchema } = configuration;
  const [isOpen, setOpen] = useState(false);
  const flags = flagsIn(configuration.flags);
  return (
    <li class="card">
      <header>
        <h2>
          <a href={addressOf("keys", path)}>{path}</a>
        </h2>
        <span class="hint">
          {counted(documents.length, "document")}
          {hasSchema && ", checked by a schema"}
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
      {flags.length > 0 && <Flags flags={flags} of={path} />}
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Earlier states</summary>
        {isOpen && <ConfigVersions path={path} />}
      </details>
    </li>
  );
}

function Flags({ flags, of }: { readonly flags: readonly Flag[]; readonly of: string }) {
  return (
    <Table label={`Flags of ${of}`} columns={["Flag", "State", "By default", "Variants"]}>
      {flags.map(({ name, isOn, byDefault, variants, hasRules }) => (
        <tr key={name}>
          <td>{name}</td>
          <td>
            <span class={`badge ${isOn ? "leader" : ""}`}>{isOn ? "on" : "off"}</span>
          </td>
          <td>{byDefault || "what the program says"}</td>
          <td>
            {variants.join(", ")}
            {hasRules && <span class="hint">, chosen by rules</span>}
          </td>
        </tr>
      ))}
    </Table>
  );
}
