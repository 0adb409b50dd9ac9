"""Services that store offers and their revisions, and render, approve and release proposals."""
