# Mutual TLS for nodes and clients. All nodes share one certificate that lists all their names, here for five nodes:
#   quorate cert init
#   quorate cert node quorate --host '*.quorate-peers.NAMESPACE.svc' --host quorate.NAMESPACE.svc \
#     $(printf ' --host quorate-%d.quorate-peers' 0 1 2 3 4)
#   cd certs && kubectl create secret generic quorate-tls --namespace NAMESPACE \
#     $(printf ' --from-file %s' ca.crt ca.crl quorate.crt quorate.key peer-ca.crt peer-ca.crl quorate-peer.crt quorate-peer.key)
# Nodes reload the files when the secret changes. Keep the CA keys, ca.key and peer-ca.key, off the nodes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: quorate }
      data:
        QUORATE_CLIENT_TLS_CERT: /tls/quorate.crt
        QUORATE_CLIENT_TLS_KEY: /tls/quorate.key
        QUORATE_CLIENT_TLS_CA: /tls/ca.crt
        QUORATE_CLIENT_TLS_CRL: /tls/ca.crl
        QUORATE_PEER_TLS_CERT: /tls/quorate-peer.crt
        QUORATE_PEER_TLS_KEY: /tls/quorate-peer.key
        QUORATE_PEER_TLS_CA: /tls/peer-ca.crt
        QUORATE_PEER_TLS_CRL: /tls/peer-ca.crl
        # For the command line.
        QUORATE_TLS_CA: /tls/ca.crt
        QUORATE_TLS_CERT: /tls/quorate.crt
        QUORATE_TLS_KEY: /tls/quorate.key
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: quorate }
      spec:
        template:
          spec:
            containers:
              - name: quorate
                volumeMounts:
                  - { name: tls, mountPath: /tls, readOnly: true }
            volumes:
              - name: tls
                secret: { secretName: quorate-tls, defaultMode: 0440 }
