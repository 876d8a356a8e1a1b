/** Maximum number of cluster members, including learners. The leader sends the whole log to each. */
export const MEMBERS_MAX = 16;
