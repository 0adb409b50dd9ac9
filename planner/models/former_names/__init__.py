"""Keeps the model fields of version 1.1.0 working for other programs. Clusterwright uses none.

``lookups`` says where each field went, ``queries`` applies that to querysets, and ``plans`` lets
programs read and assign the fields of a plan.
"""
