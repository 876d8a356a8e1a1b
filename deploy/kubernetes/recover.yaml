# Creates a cluster with the single member quorate-0 from that node's volume, after a permanent loss of quorum: see
# docs/kubernetes.md. The node must be stopped. Its previous data is kept in `old-TIME` on the same volume. If the pod fails or is
# killed, delete it and apply this file again.
apiVersion: v1
kind: Pod
metadata:
  name: quorate-recover
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: recover
      # As in the StatefulSet.
      image: quorate:0.8.0
      # Under a quota, also as in the StatefulSet. No fixed limit suits every store.
      resources: {}
      args:
        [
          recover,
          --from,
          /data,
          --to,
          /data,
          --in-place,
          --name,
          $(MEMBER),
          --peer-address,
          "$(MEMBER).quorate-peers:7401",
          --yes,
        ]
      env:
        - { name: MEMBER, value: quorate-0 }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /data }
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-quorate-0 }
