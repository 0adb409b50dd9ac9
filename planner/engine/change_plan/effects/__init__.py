"""Simulates what each operation does to the VMs of a half-changed cluster."""
