import type { Me } from "../api/messages.ts";
import { Tabs } from "../parts/tabs.tsx";
import { AuditLog } from "./audit-log.tsx";
import { Certificates } from "./certificates.tsx";
import { PermissionCheck } from "./permission-check.tsx";
import { Roles } from "./roles.tsx";
import { Tokens } from "./tokens.tsx";
import { Users } from "./users.tsx";

const titles = {
  users: "Users",
  roles: "Roles",
  tokens: "Tokens",
  can: "Permissions",
  audit: "Audit log",
  certificates: "Certificates",
};

/** The security page: access control and the audit log. */
export function SecurityPage({ tab, me }: { readonly tab: string; readonly me: Me }) {
  const current = Object.hasOwn(titles, tab) ? tab : "users";
  return (
    <div class="page">
      <header class="title">
        <h1>Security</h1>
      </header>
      {!me.secured && (
        <p class="banner risky">
          <strong>Authentication is off.</strong> Anyone who can reach a node has all permissions. Users and
          roles take effect after <code>quorate auth enable</code>.
        </p>
      )}
      {me.administrator === true ? (
        <>
          <Tabs page="security" titles={titles} current={current} />
          {current === "users" && <Users />}
          {current === "roles" && <Roles />}
          {current === "tokens" && <Tokens />}
          {current === "can" && <PermissionCheck />}
          {current === "audit" && <AuditLog />}
          {current === "certificates" && <Certificates />}
        </>
      ) : (
        <section class="card">
          <h2>{me.user}</h2>
          {me.roles !== undefined && <p>Roles: {me.roles.join(", ") || "none"}</p>}
          <p>Subtrees that you can list: {me.places?.join(", ") || "none"}</p>
          <p class="hint">Only administrators can see users, roles, tokens and the audit log.</p>
        </section>
      )}
    </div>
  );
}
