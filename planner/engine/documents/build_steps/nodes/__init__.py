"""The steps that install the nodes, form the cluster and upgrade it."""
