"""Designs a cluster around what the user has entered. See ``design`` for the entry point."""
