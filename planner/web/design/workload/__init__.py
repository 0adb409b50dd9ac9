"""The Workload step, the VM import and the client's current environment."""
