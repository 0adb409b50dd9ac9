"""Build scripts for the generated style sheet and fonts: ``.venv/bin/python -m assets``."""
