"""The steps that create, replicate and back up the VMs."""
