import { CLIENT_PORT, parseEndpointLists } from "#common/endpoint-list";
import type { ApiChoice } from "../apis/api.ts";
import { InputError } from "../checks/input-error.ts";
import type { Endpoints } from "../cluster/admission.ts";

const ETCD_PORT = 2379;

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
      return { native: addressesOf("endpoints", endpoints, CLIENT_PORT), etcd: [] };
    case "etcd":
      return { native: [], etcd: addressesOf("endpoints", endpoints, ETCD_PORT) };
    case "mixed": {
      const native = addressesOf("endpoints", endpoints, CLIENT_PORT);
      const etcd = etcdEndpoints === undefined ? [] : addressesOf("etcd-endpoints", etcdEndpoints, ETCD_PORT);
      if (etcd.length !== native.length) {
        throw new InputError("--etcd-endpoints: --api mixed needs one for each node of --endpoints");
      }
      return { native, etcd };
    }
  }
}

/** Accepts URLs too, as etcdctl does. `credentialsOf` turns TLS on for https://. */
function addressesOf(flag: string, list: string, defaultPort: number): string[] {
  const invalid = (): Error =>
    new InputError(`--${flag}: expected host:port, such as 10.0.0.1:${defaultPort}; found "${list}"`);
  const addresses = parseEndpointLists([list], defaultPort, invalid);
  if (addresses.length === 0) throw invalid();
  return addresses;
}
