"""The acceptance tests, which show that a new cluster works and survives what it should."""
