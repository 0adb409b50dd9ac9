"""What the values on each design page add up to, shown beside them as the user types."""
