import type { LogEntry } from "../entry.ts";
import { invariant } from "../invariant.ts";
import { type Configuration, type ConfigurationAt, decodeConfiguration } from "./configuration.ts";

/**
 * The configurations of the log, oldest first. A configuration is in effect from the moment its entry is in
 * the log, committed or not, until the entry is truncated away (thesis, section 4.1): so this follows every
 * change of the log.
 *
 * Invariant: never empty, ascending by index; the last one is in effect.
 */
export class ConfigurationHistory {
  #known: ConfigurationAt[];

  /** `base` is in effect at `applied`; `stored` are the configuration entries of the stored log. */
  constructor(base: ConfigurationAt, applied: number, stored: readonly LogEntry[]) {
    invariant(base.index <= applied, `the configuration of entry ${base.index} is not applied yet`);
    this.#known = stored.filter(({ index }) => index < base.index).map(toConfigurationAt);
    this.#known.push(base);
    for (const entry of stored) {
      if (entry.index <= base.index) continue;
      invariant(
        entry.index > applied,
        `the state at ${applied} holds the configuration of ${base.index} instead of ${entry.index}`,
      );
      this.appended(entry);
    }
  }

  /** The configuration in effect. */
  get newest(): ConfigurationAt {
    const newest = this.#known[this.#known.length - 1];
    invariant(newest !== undefined, "there is no configuration");
    return newest;
  }

  /**
   * Returns the configuration in effect at `index`, which must not precede the oldest known configuration.
   */
  asOf(index: number): ConfigurationAt {
    const found = this.#known.findLast((configuration) => configuration.index <= index);
    invariant(found !== undefined, `the configuration at ${index} is not known any more`);
    return found;
  }

  /** The configuration before the current one, if still known. */
  get previous(): Configuration | undefined {
    return this.#known[this.#known.length - 2]?.configuration;
  }

  /** Records a configuration entry that was appended to the log. */
  appended(entry: LogEntry): void {
    const { newest } = this;
    const next = toConfigurationAt(entry);
    invariant(next.index > newest.index, `configuration ${next.index} does not follow ${newest.index}`);
    // Keeps the same object while nothing changes, so that callers can detect a change by identity.
    const unchanged = isSame(next.configuration, newest.configuration);
    this.#known.push(unchanged ? { index: next.index, configuration: newest.configuration } : next);
  }

  /** Rolls back the configurations at or after `index` when the log is truncated. */
  truncatedFrom(index: number): void {
    while (this.newest.index >= index) {
      this.#known.pop();
      invariant(this.#known.length > 0, "the configuration that the state holds would be rolled back");
    }
  }

  /**
   * Drops the configurations older than the one in effect at `index`, when the log is trimmed up to that
   * index.
   */
  cutTo(index: number): void {
    const first = this.#known.findLastIndex((configuration) => configuration.index <= index);
    if (first > 0) this.#known.splice(0, first);
  }

  /** Resets the history to a snapshot's configuration. */
  restored(configuration: ConfigurationAt): void {
    this.#known = [configuration];
  }
}

function toConfigurationAt({ index, data }: LogEntry): ConfigurationAt {
  return { index, configuration: decodeConfiguration(data) };
}

function isSame(a: Configuration, b: Configuration): boolean {
  return (
    a.members.length === b.members.length &&
    a.members.every((member, at) => {
      const other = b.members[at];
      return (
        other !== undefined &&
        member.id === other.id &&
        member.name === other.name &&
        member.address === other.address &&
        member.role === other.role &&
        member.readdressed === other.readdressed &&
        member.movedFrom?.join() === other.movedFrom?.join()
      );
    })
  );
}
