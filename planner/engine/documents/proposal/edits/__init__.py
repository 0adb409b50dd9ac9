"""Lets users rewrite the passages of a finished proposal, which no chapter needs to know."""
