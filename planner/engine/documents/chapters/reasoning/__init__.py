"""The annex and its tables, which show the analyses behind the design."""
