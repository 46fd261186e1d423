{{- if .Values.backup.claim }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "phantomdb.name" . }}-backup
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3  # a dump ends when leadership moves
      template:
        metadata:
          labels: {{- include "phantomdb.labels" . | nindent 12 }}
        spec: {{- include "phantomdb.backupPod" (dict "root" . "command" (list "bash" "/etc/phantomdb/scripts/backup")) | nindent 10 }}
{{- end }}
