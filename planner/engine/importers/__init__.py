"""Parsers for imported files, one module per format. They return data and never save it."""
