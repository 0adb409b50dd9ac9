"""Quorum analysis, which determines the node, witness and link failures that a cluster survives."""
