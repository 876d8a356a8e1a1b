# For the Prometheus operator, which ignores annotations: `components: [.../components/pod-monitor]` in your own overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [pod-monitor.yaml]
