{{/* Short enough for the suffixes of pods, jobs and revisions. */}}
{{- define "phantomdb.name" -}}
{{- ternary .Release.Name (printf "%s-phantomdb" .Release.Name) (contains "phantomdb" .Release.Name) | trunc 44 | trimSuffix "-" -}}
{{- end -}}

{{/* A pod's name in DNS is its own, a dot, and this. */}}
{{- define "phantomdb.nodesDomain" -}}
{{ include "phantomdb.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end -}}

{{- define "phantomdb.passwordSecret" -}}
{{ .Values.passwordSecret | default (printf "%s-password" (include "phantomdb.name" .)) }}
{{- end -}}

{{- define "phantomdb.tlsSecret" -}}
{{ .Values.tlsSecret | default (printf "%s-tls" (include "phantomdb.name" .)) }}
{{- end -}}

{{- define "phantomdb.labels" -}}
app.kubernetes.io/name: phantomdb
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Selects the nodes, and not the pods of jobs. */}}
{{- define "phantomdb.nodeLabels" -}}
{{ include "phantomdb.labels" . }}
app.kubernetes.io/component: node
{{- end -}}
