"""The wizard's last step: a build plan, or the assessment of a running cluster."""
