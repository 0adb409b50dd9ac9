"""Generates distributors' quotes whose true costs are known, and reviews them as a user would."""
