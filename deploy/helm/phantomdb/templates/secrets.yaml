{{- /* Made once: an upgrade takes over what is there. They outlive the release, as the volumes do that they belong to. */ -}}
{{- $name := include "phantomdb.name" . -}}
{{- if not .Values.passwordSecret }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (include "phantomdb.passwordSecret" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "phantomdb.passwordSecret" . }}
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- if $old }}
  {{- toYaml $old.data | nindent 2 }}
  {{- else }}
  password: {{ randAlphaNum 24 | b64enc | quote }}
  {{- end }}
{{- end }}
---
{{- if not .Values.tlsSecret }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (include "phantomdb.tlsSecret" .) }}
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "phantomdb.tlsSecret" . }}
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- if $old }}
  {{- toYaml $old.data | nindent 2 }}
  {{- else }}
  {{- $service := printf "%s.%s" $name .Release.Namespace }}
  {{- $names := list "localhost" $name $service (print $service ".svc") (print $service ".svc.cluster.local") (print "*." (include "phantomdb.nodesDomain" .)) }}
  {{- /* For as many nodes as there can be, so that more of them need no new certificate. */}}
  {{- range untilStep 1 10 1 }}{{ $names = append $names (printf "node-%d" .) }}{{ end }}
  {{- $authority := genCA (print $name " authority") 3650 }}
  {{- $certificate := genSignedCert $name (list "127.0.0.1") $names 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
