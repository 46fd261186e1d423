apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "phantomdb.name" . }}-scripts
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
data: {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
