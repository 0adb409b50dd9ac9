"""Looks up processors, servers and network adapters in the tables in ``data/hardware/``.

A name must match a whole model. One that the tables lack is unknown, which does not make it wrong.
"""
