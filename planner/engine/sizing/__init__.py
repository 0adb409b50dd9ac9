"""Sizes servers, storage and licenses for a workload."""
