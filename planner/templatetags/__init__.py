"""Custom template filters and tags."""
