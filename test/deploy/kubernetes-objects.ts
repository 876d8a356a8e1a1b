import { PodMonitor } from "@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1/PodMonitor";
import { StatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import { CronJob } from "kubernetes-models/batch/v1/CronJob";
import { Job } from "kubernetes-models/batch/v1/Job";
import { NetworkPolicy } from "kubernetes-models/networking.k8s.io/v1/NetworkPolicy";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1/PodDisruptionBudget";
import { Role } from "kubernetes-models/rbac.authorization.k8s.io/v1/Role";
import { RoleBinding } from "kubernetes-models/rbac.authorization.k8s.io/v1/RoleBinding";
import { ConfigMap } from "kubernetes-models/v1/ConfigMap";
import { Pod } from "kubernetes-models/v1/Pod";
import { Service } from "kubernetes-models/v1/Service";
import { ServiceAccount } from "kubernetes-models/v1/ServiceAccount";

/** A Kubernetes object. */
export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

/** Returns the only object of the given kind. */
export function found<Kind extends KubernetesObject>(objects: KubernetesObject[], kind: Kind["kind"]): Kind {
  const object = objects.find((each) => each.kind === kind);
  if (object === undefined) throw new Error(`there is no ${kind}`);
  return object as Kind;
}

const kinds = [
  ConfigMap,
  CronJob,
  Job,
  NetworkPolicy,
  Pod,
  PodDisruptionBudget,
  PodMonitor,
  Role,
  RoleBinding,
  Service,
  ServiceAccount,
  StatefulSet,
];

/**
 * Validates an object against the schema of Kubernetes, or of the operator that defines its kind.
 * @throws Error that names a field that is wrong, missing or unknown.
 */
export function validate(object: KubernetesObject): void {
  const kind = kinds.find((each) => each.kind === object.kind && each.apiVersion === object.apiVersion);
  if (kind === undefined) throw new Error(`no schema for ${object.apiVersion} ${object.kind}`);
  const unknown = unread(object, (watched) => kind.prototype.validate.call(watched as never));
  if (unknown.length > 0)
    throw new Error(`${object.kind} ${object.metadata.name}: no such field: ${unknown}`);
}

/**
 * Finds unknown fields: those that the validator `read` never accesses. The schemas themselves accept unknown
 * fields, as Kubernetes does.
 */
function unread(whole: object, read: (watched: object) => void): string[] {
  const left = new Set<string>();
  const watch = (value: object, path: string): object => {
    for (const key of Object.keys(value)) left.add(`${path}/${key}`);
    const inner = new Map<string, object>();
    for (const [key, each] of Object.entries(value)) {
      if (typeof each === "object" && each !== null) inner.set(key, watch(each, `${path}/${key}`));
    }
    return new Proxy(value, {
      get(target, key) {
        if (typeof key === "symbol") return Reflect.get(target, key);
        left.delete(`${path}/${key}`);
        return inner.get(key) ?? Reflect.get(target, key);
      },
    });
  };
  read(watch(whole, ""));
  return [...left];
}
