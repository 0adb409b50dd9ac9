"""The REST API for plans, findings, analyses and sizing, authenticated by personal API tokens."""
