{{- $name := include "phantomdb.name" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-upgrade
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  activeDeadlineSeconds: {{ int .Values.upgrade.timeoutSeconds }}
  template:
    metadata:
      labels: {{- include "phantomdb.labels" . | nindent 8 }}
    spec:
      {{- include "phantomdb.pod" . | nindent 6 }}
      restartPolicy: Never
      serviceAccountName: {{ $name }}-upgrade
      containers:
        - name: job
          # The new image: where it cannot be pulled, no node is touched.
          {{- include "phantomdb.container" . | nindent 10 }}
          command: [bash, /etc/phantomdb/scripts/upgrade]
          env:
            {{- include "phantomdb.client" . | nindent 12 }}
            - {name: PGCONNECT_TIMEOUT, value: "10"}
            - {name: NAME, value: {{ $name }}}
            - {name: NODES_DOMAIN, value: {{ include "phantomdb.nodesDomain" . }}}
            - name: SELECTOR
              value: app.kubernetes.io/name=phantomdb,app.kubernetes.io/instance={{ .Release.Name }},app.kubernetes.io/component=node
          volumeMounts:
            - {name: scripts, mountPath: /etc/phantomdb/scripts}
            - {name: authority, mountPath: /etc/phantomdb/tls}
      volumes:
        - name: authority
          secret:
            secretName: {{ include "phantomdb.tlsSecret" . | quote }}
            items: [{key: ca.crt, path: ca.crt}]
        - name: scripts
          configMap: {name: {{ $name }}-scripts}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-upgrade
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-upgrade
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
    resourceNames:
      {{- range until (int .Values.replicas) }}
      - {{ $name }}-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-upgrade
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-upgrade}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-upgrade, namespace: {{ .Release.Namespace | quote }}}
