"""Offers: the prices and texts that a consultant enters for a client proposal."""
