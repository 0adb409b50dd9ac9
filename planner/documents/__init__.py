"""Generates the documents for a plan.

\\n``content`` defines the document model, ``chapters`` fills it, and ``pdf`` and ``word`` render
it.
"""
