"""The Project step, and the uploads from which a plan can start."""
