"""The steps that bring existing VMs to a new cluster."""
