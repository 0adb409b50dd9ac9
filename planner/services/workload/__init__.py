"""Imported VMs, and the migrations and clusters that are planned from them."""
