- id: clusterwright-check
  name: Check cluster plans
  description: Findings of Clusterwright about plans of Hyper-V failover clusters (cluster-plan/1).
  entry: clusterwright check
  language: python
  language_version: python3.15
  types: [json]
