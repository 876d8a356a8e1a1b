# Three nodes that also serve the etcd API, at quorate:7403.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
components: [../../components/etcd]
