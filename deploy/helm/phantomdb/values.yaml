# The image of deploy/image/Dockerfile, with its tag, where the cluster can pull it. Required.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# 3 to 9. The first three found the cluster, the others join it; five vote at most. Before lowering it: select phantom.remove_node(N).
replicas: 3

# helm upgrade alone cannot change these. See "Grow the volumes" in docs/start/install/kubernetes.md.
storage:
  size: 10Gi
  className: ""  # the cluster's default

# Secrets of your own. The chart makes those that are not named.
passwordSecret: ""  # key: password
tlsSecret: ""  # keys: ca.crt, tls.crt, tls.key

# A Secret of your own with the master key, under the name key. New volumes are then encrypted.
encryptionSecret: ""

# As in phantomdb.conf, for instance max_connections: 200.
settings: {}

# How long a pod that is told to stop goes on serving, so that the Service can take it out first.
drainSeconds: 5

backup:
  bucket: ""  # s3://bucket/prefix, for continuous backup
  credentialsSecret: ""  # for the bucket; its keys become variables, such as AWS_ACCESS_KEY_ID
  claim: ""  # a PersistentVolumeClaim of your own, for SQL dumps
  schedule: "0 3 * * *"
  keep: 7
  restore: ""  # a file on that claim, which `helm install` loads into the new cluster

upgrade:
  timeoutSeconds: 1800  # for replacing all pods

resources:
  requests:
    cpu: 250m
    memory: 512Mi
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}  # by default, pods prefer different machines
