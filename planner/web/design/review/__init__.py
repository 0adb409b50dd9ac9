"""The review of an edit to a plan that people already rely on."""
