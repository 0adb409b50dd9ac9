"""The steps for addresses, teams, virtual switches and switch ports."""
