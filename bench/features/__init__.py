"""Benchmark of every page, export, command, REST call and Python call."""
