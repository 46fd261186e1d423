# For clients. A node that does not lead passes their connections on.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "phantomdb.name" . }}
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
spec:
  selector: {{- include "phantomdb.nodeLabels" . | nindent 4 }}
  ports:
    - {name: sql, port: 5432, targetPort: sql}
---
# Gives each node its name.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "phantomdb.name" . }}-nodes
  labels: {{- include "phantomdb.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # No node is ready before it has reached the others.
  publishNotReadyAddresses: true
  selector: {{- include "phantomdb.nodeLabels" . | nindent 4 }}
  ports:
    - {name: sql, port: 5432, targetPort: sql}
    - {name: cluster, port: 7000, targetPort: cluster}
    - {name: metrics, port: 9432, targetPort: metrics}
