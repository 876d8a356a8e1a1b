# Three nodes with mutual TLS. Create the secret that components/tls describes, set the image, and apply this to a dedicated namespace:
#   kubectl kustomize deploy/kubernetes/overlays/tls | kubectl apply --namespace quorate --filename -
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
components: [../../components/tls]
