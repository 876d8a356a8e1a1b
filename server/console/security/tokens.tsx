import { useState } from "preact/hooks";
import { numberOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Confirm, Dialog } from "../parts/dialog.tsx";
import { moment } from "../parts/quantity.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { POLL_MS } from "./concurrent-changes.ts";

const DAY_MS = 86_400_000;

interface Token {
  readonly id: string;
  readonly user: string;
  readonly note?: string;
  readonly createdMs?: string;
  readonly expiresMs?: string;
}

/** Lists all tokens, without their secrets. */
export function Tokens() {
  const { value, problem, reload } = useLoaded(
    () => call<{ tokens?: readonly Token[] }>("Auth/listTokens"),
    [],
    POLL_MS,
  );
  const [isMaking, setMaking] = useState(false);
  const [secret, setSecret] = useState<string | undefined>();
  const [deleted, setDeleted] = useState<Token | undefined>();
  if (value === undefined)
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Loading…"}</p>;
  const { tokens = [] } = value;
  const made = (ofToken: string): void => {
    setSecret(ofToken);
    reload();
  };
  return (
    <section aria-label="Tokens">
      <p class="actions">
        <ChangeButton onClick={() => setMaking(true)}>New token…</ChangeButton>
      </p>
      {tokens.length === 0 && <p class="nothing">There are no tokens.</p>}
      <ul class="lines">
        {tokens
          .toSorted((a, b) => numberOf(a.createdMs) - numberOf(b.createdMs))
          .map((token) => {
            const expiresMs = numberOf(token.expiresMs);
            return (
              <li key={token.id}>
                <span class="who">
                  <span class="name">{token.user}</span> {token.note}{" "}
                  <span class="hint">
                    {token.id}, created {moment(numberOf(token.createdMs))},{" "}
                    {expiresMs === 0
                      ? "never expires"
                      : `${expiresMs < Date.now() ? "expired" : "expires"} ${moment(expiresMs)}`}
                  </span>
                </span>
                <span class="actions">
                  <ChangeButton onClick={() => setDeleted(token)}>Revoke…</ChangeButton>
                </span>
              </li>
            );
          })}
      </ul>
      {isMaking && <NewToken made={made} close={() => setMaking(false)} />}
      {secret !== undefined && <Secret secret={secret} close={() => setSecret(undefined)} />}
      {deleted !== undefined && (
        <Confirm
          title="Revoke token"
          result="Revoked the token."
          action="Revoke"
          isDangerous
          run={() => call("Auth/deleteToken", { id: deleted.id }).then(reload)}
          close={() => setDeleted(undefined)}
        >
          <p>
            The token <strong>{deleted.note || deleted.id}</strong> of {deleted.user} stops working
            immediately.
          </p>
        </Confirm>
      )}
    </section>
  );
}

interface NewTokenProps {
  readonly made: (secret: string) => void;
  readonly close: () => void;
}

function NewToken({ made, close }: NewTokenProps) {
  const make = async (fields: FormData): Promise<void> => {
    const [user, note] = [fields.get("user"), fields.get("note")];
    const ttlMs = String(Number(fields.get("days")) * DAY_MS);
    made((await call<{ secret: string }>("Auth/createToken", { user, note, ttlMs })).secret);
  };
  return (
    <Confirm title="New token" action="Create" run={make} close={close}>
      <label>
        User
        <input name="user" required spellcheck={false} />
      </label>
      <label>
        Description
        <input name="note" maxLength={256} />
      </label>
      <label>
        Expires after days (0 for never)
        <input name="days" type="number" min="0" max="3650" required defaultValue="90" />
      </label>
    </Confirm>
  );
}

function Secret({ secret, close }: { readonly secret: string; readonly close: () => void }) {
  return (
    <Dialog title="Token created" close={close}>
      <p>Copy the token now. It will not be shown again.</p>
      <p class="secret">
        <code>{secret}</code>
      </p>
      <footer>
        <CopyButton text={secret}>Copy</CopyButton>
        <button type="button" class="main" onClick={close}>
          Done
        </button>
      </footer>
    </Dialog>
  );
}
