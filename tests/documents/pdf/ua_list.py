"""Registry of the PDF/UA checks, which are added with the ``@statement`` decorator."""

STATEMENTS = {}


def statement(check):
    """Register a check in ``STATEMENTS`` under its function name."""
    STATEMENTS[check.__name__] = check
    return check
