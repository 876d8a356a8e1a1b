# Serves the etcd API at quorate:7403: `components: [.../components/etcd]` in your own overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet, name: quorate }
    # Appended, because a variable can refer only to those before it.
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: QUORATE_ETCD_LISTEN, value: "0.0.0.0:7403" }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: QUORATE_ETCD_ADVERTISE, value: "$(QUORATE_NAME).quorate-peers.$(NAMESPACE).svc:7403" }
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: { name: etcd, containerPort: 7403 }
  - target: { kind: Service, name: quorate|quorate-peers }
    patch: |
      - op: add
        path: /spec/ports/-
        value: { name: etcd, port: 7403, targetPort: etcd }
  - target: { kind: NetworkPolicy, name: quorate }
    patch: |
      - op: add
        path: /spec/ingress/0/ports/-
        value: { port: etcd }
