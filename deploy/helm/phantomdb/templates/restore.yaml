{{- if .Values.backup.restore }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "phantomdb.name" . }}-restore
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0  # a second try would meet half of the data
  template:
    metadata:
      labels: {{- include "phantomdb.labels" . | nindent 8 }}
    spec: {{- include "phantomdb.backupPod" (dict "root" . "command" (list "bash" "/etc/phantomdb/scripts/restore" .Values.backup.restore)) | nindent 6 }}
{{- end }}
