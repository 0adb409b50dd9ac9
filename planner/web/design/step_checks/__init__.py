"""The findings and fixes that a step shows."""
