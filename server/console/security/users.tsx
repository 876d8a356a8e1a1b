import { useState } from "preact/hooks";
import { ask } from "../api/request.js";
import { ChangeButton } from "../parts/change-button.js";
import { Confirm } from "../parts/dialog.js";
import { useLoaded } from "../parts/use-loaded.js";
import { changedMeanwhile, LOOK_MS } from "./look.js";

interface User {
  readonly name: string;
  readonly roles?: readonly string[];
  readonly requestsPerSecondMax?: string;
  readonly modRevision?: string;
}

type Dialog =
  | { readonly kind: "set"; readonly user: User | undefined }
  | { readonly kind: "delete" | "password"; readonly user: User };

/** All users, with their roles. */
export function Users() {
  const { value, problem, reload } = useLoaded(
    async () => {
      const [{ users = [] }, { roles = [] }] = await Promise.all([
        ask<{ users?: readonly User[] }>("Auth/listUsers"),
        ask<{ roles?: readonly { name: string }[] }>("Auth/listRoles"),
      ]);
      return { users, roles: roles.map(({ name }) => name) };
    },
    [],
    LOOK_MS,
  );
  const [dialog, setDialog] = useState<Dialog | undefined>();
  const close = (): void => setDialog(undefined);
  if (value === undefined)
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Reading…"}</p>;
  return (
    <section aria-label="Users">
      <p class="actions">
        <ChangeButton onClick={() => setDialog({ kind: "set", user: undefined })}>New user…</ChangeButton>
      </p>
      {value.users.length === 0 ? (
        <p class="nothing">There are no users.</p>
      ) : (
        <ul class="lines">
          {value.users.map((user) => (
            <li key={user.name}>
              <span class="who">
                <span class="name">{user.name}</span>{" "}
                {(user.roles ?? []).map((role) => (
                  <span key={role} class="badge">
                    {role}
                  </span>
                ))}
              </span>
              <span class="actions">
                <ChangeButton onClick={() => setDialog({ kind: "set", user })}>Roles…</ChangeButton>
                <ChangeButton onClick={() => setDialog({ kind: "password", user })}>Password…</ChangeButton>
                <ChangeButton onClick={() => setDialog({ kind: "delete", user })}>Delete…</ChangeButton>
              </span>
            </li>
          ))}
        </ul>
      )}
      {dialog?.kind === "set" && (
        <SetUser user={dialog.user} roles={value.roles} done={reload} close={close} />
      )}
      {dialog?.kind === "password" && <SetPassword user={dialog.user.name} close={close} />}
      {dialog?.kind === "delete" && (
        <Confirm
          title={`Delete ${dialog.user.name}`}
          action="Delete"
          isDangerous
          run={() => ask("Auth/deleteUser", { name: dialog.user.name }).then(reload)}
          close={close}
        >
          <p>
            <strong>{dialog.user.name}</strong> and all tokens of this user are refused from now on. What the
            user wrote stays.
          </p>
        </Confirm>
      )}
    </section>
  );
}

interface SetUserProps {
  readonly user: User | undefined;
  readonly roles: readonly string[];
  readonly done: () => void;
  readonly close: () => void;
}

function SetUser({ user, roles, done, close }: SetUserProps) {
  const [name, setName] = useState(user?.name ?? "");
  const [chosen, setChosen] = useState<readonly string[]>(user?.roles ?? []);
  const [seen, setSeen] = useState(user && (user.roles ?? []));
  const run = async (): Promise<void> => {
    const { users = [] } = await ask<{ users?: readonly User[] }>("Auth/listUsers");
    const now = users.find((each) => each.name === name);
    if (user === undefined && now !== undefined) throw new Error(`${name} exists already: change its roles`);
    const held = now && (now.roles ?? []);
    if (JSON.stringify(held) !== JSON.stringify(seen)) {
      setSeen(held);
      throw changedMeanwhile(name, held);
    }
    // What else the user has, such as a rate, is kept as it is now.
    const { outdated = false } = await ask<{ outdated?: boolean }>("Auth/setUser", {
      user: { ...now, name, roles: chosen },
      ifModRevision: now?.modRevision ?? "0",
    });
    if (outdated) return await run();
    done();
  };
  const turn = (role: string): void =>
    setChosen(chosen.includes(role) ? chosen.filter((each) => each !== role) : [...chosen, role]);
  return (
    <Confirm
      title={user === undefined ? "New user" : `Roles of ${user.name}`}
      action={user === undefined ? "Create" : "Save"}
      run={run}
      close={close}
    >
      {user === undefined && (
        <label>
          Name
          <input
            value={name}
            required
            spellcheck={false}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
      )}
      <fieldset>
        <legend>Roles</legend>
        {roles.length === 0 && <p class="hint">There are no roles yet.</p>}
        {roles.map((role) => (
          <label key={role} class="check">
            <input type="checkbox" checked={chosen.includes(role)} onChange={() => turn(role)} />
            {role}
          </label>
        ))}
      </fieldset>
    </Confirm>
  );
}

function SetPassword({ user, close }: { readonly user: string; readonly close: () => void }) {
  const [password, setPassword] = useState("");
  return (
    <Confirm
      title={`Password of ${user}`}
      action="Set"
      run={() => ask("Auth/setPassword", { user, password })}
      close={close}
    >
      <p>The old password ends, and so does whatever was opened with it.</p>
      <label>
        New password, of 8 characters at least
        <input
          type="password"
          autocomplete="new-password"
          minLength={8}
          required
          value={password}
          onInput={(event) => setPassword(event.currentTarget.value)}
        />
      </label>
    </Confirm>
  );
}
