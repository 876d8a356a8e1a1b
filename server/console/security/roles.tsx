import { useState } from "preact/hooks";
import { patternProblem } from "#common/rule-patterns";
import { call } from "../api/request.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { Confirm } from "../parts/dialog.tsx";
import { TextField } from "../parts/text-field.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { changedMeanwhile, POLL_MS } from "./concurrent-changes.ts";
import { placeOf, type Rule, rights, textOfRange, textOfRule, wireRight } from "./rules.ts";

interface Role {
  readonly name: string;
  readonly administrator?: boolean;
  readonly rules?: readonly Rule[];
  readonly modRevision?: string;
}

/** All roles, with what each allows and denies. */
export function Roles() {
  const { value, problem, reload } = useLoaded(
    () => call<{ roles?: readonly Role[] }>("Auth/listRoles"),
    [],
    POLL_MS,
  );
  const [set, setSet] = useState<{ role: Role | undefined } | undefined>();
  const [deleted, setDeleted] = useState<string | undefined>();
  if (value === undefined)
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Loading…"}</p>;
  const { roles = [] } = value;
  return (
    <section aria-label="Roles">
      <p class="actions">
        <ChangeButton onClick={() => setSet({ role: undefined })}>New role…</ChangeButton>
      </p>
      {roles.length === 0 && <p class="nothing">There are no roles.</p>}
      <ul class="lines">
        {roles.map((role) => (
          <li key={role.name}>
            <div class="who">
              <span class="name">{role.name}</span>
              <ul class="rules">
                {linesOf(role).map((line) => (
                  <li key={line}>{line}</li>
                ))}
              </ul>
            </div>
            <span class="actions">
              <ChangeButton onClick={() => setSet({ role })}>Edit…</ChangeButton>
              <ChangeButton onClick={() => setDeleted(role.name)}>Delete…</ChangeButton>
            </span>
          </li>
        ))}
      </ul>
      {set !== undefined && <SetRole role={set.role} done={reload} close={() => setSet(undefined)} />}
      {deleted !== undefined && (
        <Confirm
          title={`Delete ${deleted}`}
          action="Delete"
          isDangerous
          result="Deleted the role."
          run={() => call("Auth/deleteRole", { name: deleted }).then(reload)}
          close={() => setDeleted(undefined)}
        >
          <p>
            Users who have the role <strong>{deleted}</strong> lose its permissions immediately.
          </p>
        </Confirm>
      )}
    </section>
  );
}

function linesOf({ administrator = false, rules = [] }: Role): string[] {
  return [
    ...(administrator ? ["administrator: all keys, users, roles, tokens and members"] : []),
    ...rules.map(textOfRule),
  ];
}

const asSaved = (rule: Rule): Rule => ({ ...rule, ...placeOf(rule.path, rule.recursive || rule.deny) });

interface SetRoleProps {
  readonly role: Role | undefined;
  readonly done: () => void;
  readonly close: () => void;
}

function SetRole({ role, done, close }: SetRoleProps) {
  const [typed, setName] = useState("");
  const name = role?.name ?? typed.trim();
  const [administrator, setAdministrator] = useState(role?.administrator ?? false);
  const [rules, setRules] = useState<readonly Rule[]>(role?.rules ?? []);
  const [seen, setSeen] = useState(role);
  const run = async (): Promise<void> => {
    for (const { path } of rules) {
      const problem = role?.rules?.some((rule) => rule.path === path) ? undefined : patternProblem(path);
      if (problem !== undefined) throw new Error(`${path}: ${problem}`);
    }
    const { outdated = false } = await call<{ outdated?: boolean }>("Auth/setRole", {
      role: { name, administrator, rules: rules.map(asSaved) },
      ifModRevision: seen?.modRevision ?? "0",
    });
    if (!outdated) return done();
    if (role === undefined) throw new Error(`${name} already exists. Edit it instead.`);
    const { roles = [] } = await call<{ roles?: readonly Role[] }>("Auth/listRoles");
    const now = roles.find((each) => each.name === name);
    setSeen(now);
    throw changedMeanwhile(name, now && linesOf(now));
  };
  const change = (at: number, rule: Rule): void => setRules(rules.with(at, rule));
  return (
    <Confirm
      title={role === undefined ? "New role" : `Role ${role.name}`}
      action="Save"
      result="Saved the role."
      run={run}
      close={close}
    >
      {role === undefined && <TextField label="Name" value={typed} spellcheck={false} change={setName} />}
      <label class="check">
        <input type="checkbox" checked={administrator} onChange={() => setAdministrator(!administrator)} />
        Administrator (all permissions)
      </label>
      {rules.map((rule, at) => (
        <RuleFields
          key={at}
          rule={rule}
          change={(next) => change(at, next)}
          remove={() => setRules(rules.toSpliced(at, 1))}
        />
      ))}
      <button
        type="button"
        onClick={() => setRules([...rules, { path: "/", recursive: true, rights: ["RIGHT_READ"] }])}
      >
        Add rule
      </button>
    </Confirm>
  );
}

interface RuleFieldsProps {
  readonly rule: Rule;
  readonly change: (rule: Rule) => void;
  readonly remove: () => void;
}

function RuleFields({ rule, change, remove }: RuleFieldsProps) {
  const { rights: given = [], path, recursive = false, deny = false } = rule;
  const turn = (right: string): void =>
    change({
      ...rule,
      rights: given.includes(right) ? given.filter((each) => each !== right) : [...given, right],
    });
  return (
    <fieldset class="rule">
      <legend>{textOfRule(asSaved(rule))}</legend>
      <label>
        Path
        <input
          value={path}
          placeholder="/path, prefix:BYTES or range:FROM,TO"
          required
          spellcheck={false}
          onInput={(event) => change({ ...rule, path: event.currentTarget.value })}
        />
      </label>
      <p class="choices">
        {rights.map((right) => (
          <label key={right} class="check">
            <input
              type="checkbox"
              checked={given.includes(wireRight(right))}
              onChange={() => turn(wireRight(right))}
            />
            {right}
          </label>
        ))}
      </p>
      <p class="choices">
        <label class="check">
          <input
            type="checkbox"
            checked={recursive || deny}
            disabled={deny || textOfRange(path) !== undefined}
            onChange={() => change({ ...rule, recursive: !recursive })}
          />
          Include subtree
        </label>
        <label class="check">
          <input type="checkbox" checked={deny} onChange={() => change({ ...rule, deny: !deny })} />
          Deny
        </label>
        <button type="button" onClick={remove}>
          Remove rule
        </button>
      </p>
    </fieldset>
  );
}
