"""The links that people without an account open, and what they reply."""
