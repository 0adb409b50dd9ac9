"""Benchmarks and stress tests. Run each one with ``.venv/bin/python -m bench.<name>``."""
