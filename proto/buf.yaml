version: v2
modules:
  - path: .
    excludes: [node_modules, dist, src]
lint:
  use: [STANDARD, COMMENTS]
  # A stream's messages are named for what they are, not for the method that carries them.
  except: [RPC_REQUEST_STANDARD_NAME, RPC_RESPONSE_STANDARD_NAME, COMMENT_MESSAGE]
  # Names, packages and numbers are those of etcd, and of gRPC's own services.
  ignore: [etcd, grpc]
