"""Reads and words quantities, names and labels."""
