"""The plan data model and the values derived from it.

This package is pure Python and does not use Django, the network or the clock.
"""
