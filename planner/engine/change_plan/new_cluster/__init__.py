"""Plans a new cluster beside the old one, and the waves in which the VMs move to it."""
