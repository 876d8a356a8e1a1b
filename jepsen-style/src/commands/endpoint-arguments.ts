import type { ApiChoice } from "../apis/api.js";
import { InputError } from "../checks/input-error.js";
import type { Endpoints } from "../cluster/admission.js";
import { partsOf } from "./run-arguments.js";

/**
 * Parses `--endpoints` and `--etcd-endpoints`. Returns undefined if the run starts its own cluster. Throws
 * {@link InputError} if the flags do not match the selected API.
 */
export function endpointsOf(
  api: ApiChoice,
  endpoints: string | undefined,
  etcdEndpoints: string | undefined,
): Endpoints | undefined {
  if (etcdEndpoints !== undefined && (api !== "mixed" || endpoints === undefined)) {
    throw new InputError(
      "--etcd-endpoints: requires --api mixed and --endpoints; with --api etcd, use --endpoints instead",
    );
  }
  if (endpoints === undefined) return undefined;
  switch (api) {
    case "native":
      return { native: partsOf(endpoints), etcd: [] };
    case "etcd":
      return { native: [], etcd: etcdAddressesOf("endpoints", endpoints) };
    case "mixed": {
      const native = partsOf(endpoints);
      if (etcdEndpoints === undefined || partsOf(etcdEndpoints).length !== native.length) {
        throw new InputError("--etcd-endpoints: --api mixed needs one for each node of --endpoints");
      }
      return { native, etcd: etcdAddressesOf("etcd-endpoints", etcdEndpoints) };
    }
  }
}

/** Accepts URLs too, as etcdctl does. The TLS flags decide whether connections are encrypted. */
function etcdAddressesOf(flag: string, list: string): string[] {
  const addresses = partsOf(list).map((part) => part.replace(/^https?:\/\//, ""));
  const isValid = (address: string): boolean =>
    /^[^/\s]+:\d+$/.test(address) && URL.canParse(`http://${address}`);
  if (addresses.length === 0 || !addresses.every(isValid)) {
    throw new InputError(`--${flag}: expected host:port, such as 10.0.0.1:2379; found "${list}"`);
  }
  return addresses;
}
