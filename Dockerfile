# One image for the server and the command line: `docker run quorate server --config FILE` starts a node, and
# `docker run quorate status` runs a command. The node listens on all interfaces,
# so it needs TLS and authentication, or QUORATE_INSECURE=true.
ARG NODE_VERSION=26
FROM docker.io/library/node:${NODE_VERSION}-bookworm-slim AS build
WORKDIR /quorate
# Copy the manifests first, so that the dependencies are cached in their own layer.
COPY package.json package-lock.json ./
COPY docs/reference/package.json docs/reference/
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY deploy/container/copy-sqlite deploy/container/
RUN deploy/container/copy-sqlite /out/node_modules
COPY . .
RUN node scripts/prepare.mjs && cp --parents -r LICENSE dist/cli dist/server docs/runbooks /out/

FROM docker.io/library/node:${NODE_VERSION}-bookworm-slim
LABEL org.opencontainers.image.title="Quorate" \
      org.opencontainers.image.description="A coordination service: the server, and the quorate command" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="0.8.0"
# DNS lookups use this pool: a lookup of a stopped container may hang, and must not block the others. Temporary files, such as the copy
# that `quorate inspect` reads, go to a directory that is writable even with a read-only root file system. glibc would keep a separate
# arena of free memory for each thread.
ENV UV_THREADPOOL_SIZE=16 \
    MALLOC_ARENA_MAX=2 \
    NODE_ENV=production \
    QUORATE_CLIENT_LISTEN=0.0.0.0:7400 \
    QUORATE_PEER_LISTEN=0.0.0.0:7401 \
    QUORATE_HTTP_LISTEN=0.0.0.0:7402 \
    QUORATE_DATA_DIR=/data \
    TMPDIR=/data
COPY --from=build /out /quorate
COPY deploy/container/healthcheck deploy/container/quorate /usr/local/bin/
COPY deploy/container/fill-compile-cache /quorate/
RUN mkdir /data && chown 1000:1000 /data
# The user `node`, as a number, so that Kubernetes can verify that it is not root.
USER 1000:1000
RUN /quorate/fill-compile-cache
VOLUME /data
# 7403 is for the etcd API, which is off unless QUORATE_ETCD_LISTEN=0.0.0.0:7403 is set.
EXPOSE 7400 7401 7402 7403
# Check liveness rather than readiness, because a node that is waiting for its peers must not be restarted.
HEALTHCHECK --interval=5s --timeout=2s --start-period=10s --retries=3 CMD ["healthcheck"]
ENTRYPOINT ["quorate"]
CMD ["server"]
