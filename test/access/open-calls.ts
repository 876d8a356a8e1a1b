/** The calls that need no credentials, since they reveal and change nothing, in alphabetical order. */
export const openCalls: readonly string[] = [
  "console me",
  "etcd Auth.AuthStatus",
  "gateway /v3/auth/status",
  "native AuthService.Login",
  "native ClusterService.Join",
  "native ClusterService.Ping",
  "native ClusterService.Status",
];
