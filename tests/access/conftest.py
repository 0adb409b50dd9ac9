"""Fixtures for the tests of permissions."""

from tests.web.api.conftest import ask

__all__ = ["ask"]
