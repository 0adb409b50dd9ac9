"""The wizard's steps as the frame shows them. Their forms are in ``design``."""
