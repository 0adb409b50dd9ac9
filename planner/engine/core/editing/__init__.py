"""Copies, renames, compares and merges the parts of a plan."""
