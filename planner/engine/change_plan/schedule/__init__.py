"""Gives the ordered tasks their durations, windows and dates."""
