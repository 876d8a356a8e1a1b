import { useState } from "preact/hooks";
import { call } from "../api/request.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { Confirm } from "../parts/dialog.tsx";
import { TextField } from "../parts/text-field.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { changedMeanwhile, POLL_MS } from "./concurrent-changes.ts";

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
        call<{ users?: readonly User[] }>("Auth/listUsers"),
        call<{ roles?: readonly { name: string }[] }>("Auth/listRoles"),
      ]);
      return { users, roles: roles.map(({ name }) => name) };
    },
    [],
    POLL_MS,
  );
  const [dialog, setDialog] = useState<Dialog | undefined>();
  const close = (): void => setDialog(undefined);
  if (value === undefined)
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Loading…"}</p>;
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
          result="Deleted the user."
          run={() => call("Auth/deleteUser", { name: dialog.user.name }).then(reload)}
          close={close}
        >
          <p>
            <strong>{dialog.user.name}</strong> can no longer sign in, and the user's tokens stop working.
            Keys that the user wrote are not deleted.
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
  const [typed, setName] = useState("");
  const name = user?.name ?? typed.trim();
  const [chosen, setChosen] = useState<readonly string[]>(user?.roles ?? []);
  const [seen, setSeen] = useState(user && (user.roles ?? []));
  const run = async (): Promise<void> => {
    const { users = [] } = await call<{ users?: readonly User[] }>("Auth/listUsers");
    const now = users.find((each) => each.name === name);
    if (user === undefined && now !== undefined)
      throw new Error(`${name} already exists. Edit its roles instead.`);
    const held = now && (now.roles ?? []);
    if (JSON.stringify(held) !== JSON.stringify(seen)) {
      setSeen(held);
      throw changedMeanwhile(name, held);
    }
    // The user's other settings, such as a rate limit, are preserved.
    const { outdated = false } = await call<{ outdated?: boolean }>("Auth/setUser", {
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
      result="Saved the user."
      run={run}
      close={close}
    >
      {user === undefined && <TextField label="Name" value={typed} spellcheck={false} change={setName} />}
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
      title={`Set password for ${user}`}
      action="Set"
      result="Changed the password."
      run={() => call("Auth/setPassword", { user, password })}
      close={close}
    >
      <p>The old password stops working, and all logins that used it end.</p>
      <label>
        New password (at least 8 characters)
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
