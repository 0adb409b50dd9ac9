"""Exports plans to NetBox 4, either as bulk import files or through its REST API."""
