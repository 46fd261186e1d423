apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "phantomdb.name" . }}
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # Else pods that a wrong setting keeps from starting could never be replaced.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "phantomdb.nodeLabels" . | nindent 6 }}
