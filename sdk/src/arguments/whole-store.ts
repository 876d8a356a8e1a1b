/**
 * All keys, as the path of `walk` and of a recursive `list` or `watch`. The path "/" covers only keys that
 * begin with a slash, and so omits keys such as `app/x` that etcd clients write. While authentication is on,
 * only administrators may read all keys.
 */
export const wholeStore = "etcd:";
