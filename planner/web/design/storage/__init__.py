"""The Storage step."""
