apiVersion: v2
name: tenure
description: A Tenure cluster, which is a replicated key-value store with leader leases
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.27.0-0"
keywords: [key-value, raft, database]
