"""Clusterwright, a Django app for planning and checking Hyper-V failover clusters."""

__version__ = "2.0.0"
