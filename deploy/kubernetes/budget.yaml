# Evict at most one pod at a time when Kubernetes drains machines.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: session-manager
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/component: node}}
