"""Working days, maintenance windows and support dates."""
