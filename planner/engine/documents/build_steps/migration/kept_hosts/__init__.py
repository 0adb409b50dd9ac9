"""The steps of a migration in which existing hosts are emptied and become nodes."""
