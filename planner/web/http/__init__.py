"""Middleware, errors, rate limits and other code about requests as such."""
