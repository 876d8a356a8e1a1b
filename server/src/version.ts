import { installedVersion } from "#common/installed-version";

/** The version that this process runs. */
export const VERSION: string = installedVersion();
