# Three nodes. Set the image, and apply this to a dedicated namespace:
#   kubectl kustomize deploy/kubernetes/base | kubectl apply --namespace quorate --filename -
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
    newTag: 0.7.0
