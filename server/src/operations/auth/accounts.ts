import { AuthAdministration } from "./auth-administration.ts";
import { type AuthNode, AuthStore } from "./auth-store.ts";
import { AuthTransfer } from "./auth-transfer.ts";
import { Logins } from "./logins.ts";

/**
 * Manages users, roles, passwords and tokens. All protocols share one instance, since it counts failed
 * logins.
 */
export class Accounts {
  readonly store: AuthStore;
  readonly administration: AuthAdministration;
  readonly logins: Logins;
  readonly transfer: AuthTransfer;

  /** With `needsAuthentication`, the node would turn its clients away if authentication were off. */
  constructor(node: AuthNode, passwordBytesMin = 0, needsAuthentication = false) {
    this.store = new AuthStore(node);
    this.administration = new AuthAdministration(this.store, needsAuthentication);
    this.logins = new Logins(node, this.store, passwordBytesMin);
    this.transfer = new AuthTransfer(node, this.store);
  }
}
