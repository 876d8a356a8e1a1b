/**
 * Pass this as the path of `walk`, or of a recursive `list` or `watch`, to select all keys. The path "/"
 * covers only keys that begin with a slash, and so omits keys such as `app/x` that etcd clients write. While
 * authentication is enabled, only administrators may read all keys.
 */
export const wholeStore = "etcd:";
