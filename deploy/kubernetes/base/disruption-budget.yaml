# Drains one machine at a time, because losing two of three nodes would cause an outage.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector: { matchLabels: {} }
