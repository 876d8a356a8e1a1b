/** An option, address or configuration file that the server cannot start with. */
export class ConfigurationError extends Error {
  override readonly name: string = "ConfigurationError";
}

/**
 * A configured resource is temporarily unavailable, as just after boot: an address, a DNS name, a port that
 * another process still holds, or a certificate that an agent has yet to write. A supervisor should retry.
 */
export class NotThereYet extends ConfigurationError {
  override readonly name = "NotThereYet";
}
