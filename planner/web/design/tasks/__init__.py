"""The tasks of a change or a migration, and their dates."""
