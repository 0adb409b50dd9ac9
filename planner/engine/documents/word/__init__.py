"""Renders documents from the content model as editable Word files."""
