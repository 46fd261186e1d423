{{- $name := include "phantomdb.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # A new cluster begins when its first three nodes have met: started in order, the first would wait for ever.
  podManagementPolicy: Parallel
  # The job of upgrade.yaml replaces the pods.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{- include "phantomdb.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "phantomdb.nodeLabels" . | nindent 8 }}
      annotations:
        checksum/start-node: {{ .Files.Get "scripts/start-node" | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "phantomdb.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 60 }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "phantomdb.nodeLabels" . | nindent 20 }}
        {{- end }}
      containers:
        - name: phantomd
          {{- include "phantomdb.container" . | nindent 10 }}
          command: [sh, /etc/phantomdb/scripts/start-node]
          args:
            - --data=/var/lib/phantomdb/data
            - --cluster-name={{ $name }}
            - --listen=0.0.0.0:5432
            - --metrics=0.0.0.0:9432
            - --drain={{ .Values.drainSeconds }}
            - --log-format=json
            # Also of local clients: a forwarded port or a sidecar makes any client look local.
            - --auth=scram
            - --first-password-file=/etc/phantomdb/password/password
            - --tls-cert=/etc/phantomdb/tls/tls.crt
            - --tls-key=/etc/phantomdb/tls/tls.key
            - --cluster-tls-ca=/etc/phantomdb/tls/ca.crt
            - --cluster-tls-cert=/etc/phantomdb/tls/tls.crt
            - --cluster-tls-key=/etc/phantomdb/tls/tls.key
            - --set=phantomdb.require_tls=remote
            - --set=phantomdb.on_follower=forward
            {{- with .Values.backup.bucket }}
            - {{ printf "--archive=%s" . | quote }}
            {{- else }}
            - --no-archive
            {{- end }}
            {{- if .Values.encryptionSecret }}
            - --key-file=/etc/phantomdb/key/key
            {{- end }}
            {{- range $setting, $value := .Values.settings }}
            {{- /* toJson writes a million as 1000000, where print has 1e+06. */}}
            - {{ printf "--set=%s=%s" $setting (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: NODES_DOMAIN, value: {{ include "phantomdb.nodesDomain" . }}}
            # For kubectl exec.
            - {name: PGHOST, value: 127.0.0.1}
            {{- include "phantomdb.login" . | nindent 12 }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: sql, containerPort: 5432}
            - {name: cluster, containerPort: 7000}
            - {name: metrics, containerPort: 9432}
          # /can-stop must not be the probe: when one node fails, it would take the healthy ones out of the Service.
          readinessProbe:
            httpGet: {path: /ready, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
          # Answers while the log is replayed and while nobody leads: a restart would help with neither.
          livenessProbe:
            httpGet: {path: /health, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/phantomdb}
            - {name: scripts, mountPath: /etc/phantomdb/scripts}
            - {name: password, mountPath: /etc/phantomdb/password}
            - {name: tls, mountPath: /etc/phantomdb/tls}
            {{- if .Values.encryptionSecret }}
            - {name: key, mountPath: /etc/phantomdb/key}
            {{- end }}
      volumes:
        {{- with .Values.encryptionSecret }}
        - name: key
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
        - name: scripts
          configMap: {name: {{ $name }}-scripts}
        - name: password
          secret: {secretName: {{ include "phantomdb.passwordSecret" . | quote }}, defaultMode: 288}  # 0440
        - name: tls
          secret: {secretName: {{ include "phantomdb.tlsSecret" . | quote }}, defaultMode: 288}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size | quote }}}
