import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { eventually } from "../../../eventually.ts";
import { type Checks, must } from "../checks.ts";
import { type Api, ApiError, type KubernetesObject, type List } from "./api.ts";
import { configMap, configMaps, deployment, readyNode } from "./objects.ts";

const OBJECTS = 300;
const PODS = 20;
/** Long enough for two compactions, which the API server asks for every 20 seconds. */
const COMPACTIONS_MS = 45_000;
/** Timeout for controllers to reconcile on a busy machine. */
const WAIT_TIMEOUT_MS = 120_000;

/** Exercises the Kubernetes features that depend on the store, in a separate namespace. */
export async function checkBehaviours(api: Api, checks: Checks, name: string): Promise<void> {
  const maps = configMaps(name);
  const read = async <Answer>(path: string): Promise<Answer> => await api.insist("GET", path);

  await checks.that("a controller makes the service account of a new namespace", async () => {
    await api.insist("POST", "/api/v1/namespaces", { metadata: { name } });
    const path = `/api/v1/namespaces/${name}/serviceaccounts/default`;
    const isThere = async (): Promise<boolean> =>
      (await api.call("GET", path).catch(() => undefined)) !== undefined;
    await eventually(isThere, "the account", WAIT_TIMEOUT_MS);
    return undefined;
  });

  await checks.that(
    `${OBJECTS} objects are listed in pages, and the first knows how many remain`,
    async () => {
      for (let i = 0; i < OBJECTS; i += 1) await api.insist("POST", maps, configMap(`c${i}`, { n: `${i}` }));
      const first = await read<List>(`${maps}?limit=50`);
      const seen = new Set(first.items.map(({ metadata }) => metadata.name));
      for (let next = first.metadata.continue; next;) {
        const page = await read<List>(`${maps}?limit=50&continue=${next}`);
        for (const { metadata } of page.items) seen.add(metadata.name);
        next = page.metadata.continue;
      }
      // There may be one extra object: the CA certificate that a controller adds to each namespace.
      must(seen.size >= OBJECTS, `only ${seen.size} were listed`);
      must((first.metadata.remainingItemCount ?? 0) >= OBJECTS - 50, "the first page does not");
      return undefined;
    },
  );

  await checks.that("a watch sees each change, in order", async () => {
    const { metadata } = await read<KubernetesObject>(`${maps}/c1`);
    const seen: (string | undefined)[] = [];
    const end = api.follow(maps, metadata.resourceVersion ?? "", ({ object }) => {
      if (object.metadata.name === "c1") seen.push(object.data?.n);
    });
    const values = Array.from({ length: 20 }, (_, i) => `value ${i}`);
    for (const n of values) await api.merge(`${maps}/c1`, { data: { n } });
    await eventually(() => seen.length >= values.length, "the events").finally(end);
    must(isDeepStrictEqual(seen, values), `seen: ${seen}`);
    return undefined;
  });

  await checks.that("an update of what has changed since is refused as a conflict", async () => {
    const old = await read<KubernetesObject>(`${maps}/c2`);
    await api.merge(`${maps}/c2`, { data: { n: "new" } });
    const refused = await api
      .insist("PUT", `${maps}/c2`, { ...old, data: { n: "late" } })
      .catch((error) => error);
    must(refused instanceof ApiError && refused.status === 409, `the answer was ${JSON.stringify(refused)}`);
    return undefined;
  });

  await checks.that(`${PODS} pods of a deployment are bound to a machine`, async () => {
    await api.insist("POST", "/api/v1/nodes", { metadata: { name } });
    await api.insist("PATCH", `/api/v1/nodes/${name}/status`, readyNode, "application/merge-patch+json");
    await api.insist("POST", `/apis/apps/v1/namespaces/${name}/deployments`, deployment("web", PODS));
    const bound = `/api/v1/namespaces/${name}/pods?fieldSelector=spec.nodeName%3D${name}`;
    await eventually(
      async () => (await read<List>(bound)).items.length === PODS,
      "the pods",
      WAIT_TIMEOUT_MS,
    );
    return undefined;
  });

  await checks.that("reads and writes go on after compactions", async () => {
    await sleep(COMPACTIONS_MS);
    await api.merge(`${maps}/c3`, { data: { n: "later" } });
    const { data } = await read<KubernetesObject>(`${maps}/c3`);
    must(data?.n === "later", `it reads ${data?.n}`);
    return undefined;
  });

  await checks.that("a deleted namespace is collected with all that is in it", async () => {
    await api.insist("DELETE", `/api/v1/nodes/${name}`);
    await api.insist("DELETE", `/api/v1/namespaces/${name}`);
    const isGone = async (): Promise<boolean> => {
      const error: unknown = await api
        .call("GET", `/api/v1/namespaces/${name}`)
        .catch((thrown: unknown) => thrown);
      return error instanceof ApiError && error.status === 404;
    };
    // Kubernetes takes up to a minute to garbage-collect the pods of a deleted node, and up to another minute
    // to recheck the namespace.
    const fromMs = performance.now();
    const pods = `/api/v1/namespaces/${name}/pods`;
    await eventually(
      async () => (await read<List>(pods)).items.length === 0,
      "the pods to go",
      WAIT_TIMEOUT_MS,
    );
    const podsMs = performance.now() - fromMs;
    await eventually(isGone, "the namespace to go", WAIT_TIMEOUT_MS);
    return `${Math.round((performance.now() - fromMs) / 1_000)} s, its pods after ${Math.round(podsMs / 1_000)} s`;
  });
}
