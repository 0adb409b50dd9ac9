"""Makes the fixture for API requests available to the compatibility tests."""

from tests.web.api.conftest import ask

__all__ = ["ask"]
