# Scrapes a phantomd on this machine:  prometheus --config.file=prometheus.yml
# For a cluster, list the --metrics address of each node. One job is one cluster, and its name begins with "phantomdb".
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - phantomdb.rules.yml

scrape_configs:
  - job_name: phantomdb
    static_configs:
      - targets: ["127.0.0.1:8432"]
