"""The machinery of the wizard: its views, drafts, fields and saving."""
