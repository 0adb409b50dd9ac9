"""Capacity calculations that compare what the VMs need with what the hardware provides."""
