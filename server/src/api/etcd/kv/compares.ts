import {
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  type Compare as EtcdCompare,
} from "#proto/etcd";
import { type Compare, leaseIdOf, type Relation } from "../../../state-machine/index.ts";
import { etcdError } from "../errors.ts";
import { endFromEtcd, keyFromEtcd } from "../keys.ts";
import { numberOf } from "../numbers.ts";

const relations: Readonly<Record<CompareResult, Relation>> = {
  [CompareResult.EQUAL]: "equal",
  [CompareResult.GREATER]: "greater",
  [CompareResult.LESS]: "less",
  [CompareResult.NOT_EQUAL]: "notEqual",
};

/** @throws EtcdError for a compare that etcd rejects or leaves undefined. */
export function toCompare(compare: EtcdCompare): Compare {
  if (compare.key.length === 0) throw etcdError("emptyKey");
  const relation = relations[compare.result];
  if (relation === undefined) throw etcdError("invalidCompare");
  return {
    key: keyFromEtcd(compare.key),
    end: endFromEtcd(compare.rangeEnd),
    subtree: false,
    relation,
    target: targetOf(compare),
  };
}

/** `target` selects the field. A value of another kind counts as unset, that is, 0 or empty. */
function targetOf({ target, targetUnion: given }: EtcdCompare): Compare["target"] {
  switch (target) {
    case CompareTarget.VERSION:
      return { kind: "version", number: given.case === "version" ? numberOf(given.value) : 0 };
    case CompareTarget.CREATE:
      return { kind: "createRevision", number: given.case === "createRevision" ? numberOf(given.value) : 0 };
    case CompareTarget.MOD:
      return { kind: "modRevision", number: given.case === "modRevision" ? numberOf(given.value) : 0 };
    case CompareTarget.LEASE:
      return { kind: "lease", number: given.case === "lease" ? leaseIdOf(given.value) : 0 };
    case CompareTarget.VALUE:
      return { kind: "value", value: given.case === "value" ? given.value : new Uint8Array(0) };
    default:
      throw etcdError("invalidCompare");
  }
}
