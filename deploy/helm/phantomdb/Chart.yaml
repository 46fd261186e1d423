apiVersion: v2
name: phantomdb
description: A PhantomDB cluster of three or more nodes, with rolling upgrades and backups
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.27.0-0"
