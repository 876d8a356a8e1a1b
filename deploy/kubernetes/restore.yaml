# Replaces the data on the volume of quorate-0 with a snapshot file that `kubectl exec` pipes into this pod: see docs/kubernetes.md. The
# node must be stopped. Any previous data is kept in `old-TIME` on the same volume.
apiVersion: v1
kind: Pod
metadata:
  name: quorate-restore
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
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
    - name: restore
      # As in the StatefulSet.
      image: quorate:0.8.0
      # Under a quota, also as in the StatefulSet. No fixed limit suits every store.
      resources: {}
      command: [sleep, "86400"]
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /data }
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-quorate-0 }
