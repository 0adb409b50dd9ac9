"""Turns the differences between two clusters into operations."""
