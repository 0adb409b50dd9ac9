"""Facts about a plan's VMs, their software and their backup."""
