{{/* What the specs of all pods have. */}}
{{- define "phantomdb.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end -}}

{{/* What all containers have. */}}
{{- define "phantomdb.container" -}}
image: {{ required "Name the image that you built and pushed: --set image=REGISTRY/phantomdb:TAG (docs/start/install/image.md)" .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{/* Variables with which psql and phantomsql log in. */}}
{{- define "phantomdb.login" -}}
- {name: PGUSER, value: postgres}
- name: PGPASSWORD
  valueFrom:
    secretKeyRef: {name: {{ include "phantomdb.passwordSecret" . | quote }}, key: password}
{{- end -}}

{{/* Variables with which a job connects through the Service. The job must mount the CA's certificate. */}}
{{- define "phantomdb.client" -}}
{{ include "phantomdb.login" . }}
- {name: PGHOST, value: {{ include "phantomdb.name" . }}.{{ .Release.Namespace }}.svc}
- {name: PGSSLMODE, value: verify-full}
- {name: PGSSLROOTCERT, value: /etc/phantomdb/tls/ca.crt}
{{- end -}}

{{/* The spec of a pod that runs `.command` as a client of the cluster, with the backups mounted. `.root` is the chart's context. */}}
{{- define "phantomdb.backupPod" -}}
{{- $command := .command -}}
{{- with .root -}}
{{ include "phantomdb.pod" . }}
restartPolicy: Never
automountServiceAccountToken: false
containers:
  - name: job
    {{- include "phantomdb.container" . | nindent 4 }}
    command: {{ toJson $command }}
    env:
      {{- include "phantomdb.client" . | nindent 6 }}
      - {name: NAME, value: {{ include "phantomdb.name" . }}}
      - {name: KEEP, value: {{ .Values.backup.keep | quote }}}
    volumeMounts:
      - {name: backups, mountPath: /backups}
      - {name: scripts, mountPath: /etc/phantomdb/scripts}
      - {name: authority, mountPath: /etc/phantomdb/tls}
volumes:
  - name: backups
    persistentVolumeClaim:
      claimName: {{ required "Name the claim that has the backups: --set backup.claim=NAME" .Values.backup.claim | quote }}
  - name: scripts
    configMap: {name: {{ include "phantomdb.name" . }}-scripts}
  - name: authority
    secret:
      secretName: {{ include "phantomdb.tlsSecret" . | quote }}
      items: [{key: ca.crt, path: ca.crt}]
{{- end -}}
{{- end -}}
