"""Tools for developers. Run each one with ``.venv/bin/python -m tools.<name>``."""
