# A new cluster of five nodes, which tolerates two failures. To grow a running cluster, use `quorate member scale` instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
replicas:
  - { name: quorate, count: 5 }
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: { name: quorate }
      data:
        QUORATE_INITIAL_CLUSTER: quorate-0=quorate-0.quorate-peers:7401,quorate-1=quorate-1.quorate-peers:7401,quorate-2=quorate-2.quorate-peers:7401,quorate-3=quorate-3.quorate-peers:7401,quorate-4=quorate-4.quorate-peers:7401
        QUORATE_ENDPOINTS: quorate-0.quorate-peers:7400,quorate-1.quorate-peers:7400,quorate-2.quorate-peers:7400,quorate-3.quorate-peers:7400,quorate-4.quorate-peers:7400
