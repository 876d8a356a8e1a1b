/** A revision and its time. */
export interface TimelineMark {
  readonly revision: number;
  /** Unix time in milliseconds, by the clock of the leader. */
  readonly timeMs: number;
  /** Whether the revisions since the previous mark may be much older than this one. */
  readonly afterGap: boolean;
}
