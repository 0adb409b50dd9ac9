"""Designs changes to a running cluster, and the cluster that replaces it."""
