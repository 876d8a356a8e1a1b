/** The API that one client uses. */
export type Api = "native" | "etcd";

/** The values of `--api`. In a mixed run, half of the clients of each workload use each API. */
export const API_CHOICES = ["native", "etcd", "mixed"] as const;

/** Which APIs a run uses. */
export type ApiChoice = (typeof API_CHOICES)[number];

/** The APIs that the clients of a run use. */
export function apisOf(choice: ApiChoice): readonly [Api, ...Api[]] {
  return choice === "mixed" ? ["native", "etcd"] : [choice];
}
