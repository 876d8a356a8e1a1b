# Clients connect to `quorate:7400`, and learn the addresses of all nodes from any one of them.
apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  ports:
    - { name: client, port: 7400, targetPort: client }
---
# Gives each node a DNS name even before it is ready, because nodes must find each other before a new cluster becomes ready.
apiVersion: v1
kind: Service
metadata:
  name: quorate-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - { name: client, port: 7400, targetPort: client }
    - { name: peer, port: 7401, targetPort: peer }
    - { name: http, port: 7402, targetPort: http }
