"""Designs the cards, teams, networks and switches of a cluster."""
