# Three nodes. They start only if an overlay adds components/tls, as overlays/tls does, or sets QUORATE_INSECURE in configuration.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - configuration.yaml
  - services.yaml
  - nodes.yaml
  - disruption-budget.yaml
  - network-policy.yaml
labels:
  - pairs: { app.kubernetes.io/name: quorate }
    includeSelectors: true
images:
  - name: quorate
    newTag: 0.8.0
