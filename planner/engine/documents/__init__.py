"""Generates the documents for a plan.

``content`` defines the document model, ``chapters`` fills it, and ``pdf`` and ``word`` render it.
"""
