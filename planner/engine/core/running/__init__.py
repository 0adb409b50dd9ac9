"""A running cluster: what the client has, and how a planned change relates to it."""
