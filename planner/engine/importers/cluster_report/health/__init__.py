"""Checks what was working when a cluster report was collected."""
