"""The consultant's edits to the tasks, and the keys by which they outlast a redesign."""
