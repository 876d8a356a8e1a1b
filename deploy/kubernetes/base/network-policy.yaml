# Only the nodes may reach the peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorate
spec:
  podSelector: { matchLabels: {} }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: client }, { port: http }]
    - ports: [{ port: peer }]
      from: [{ podSelector: { matchLabels: {} } }]
