"""Fixtures for the permission tests."""

from tests.web.api.conftest import ask

__all__ = ["ask"]
