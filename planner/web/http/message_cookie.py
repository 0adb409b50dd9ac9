"""Stores flash messages in a cookie, so that they appear even when nothing can be saved."""

from django.conf import settings
from django.contrib.messages.storage.cookie import CookieStorage
from django.contrib.messages.storage.fallback import FallbackStorage
from django.contrib.messages.storage.session import SessionStorage


class HostCookieStorage(CookieStorage):
    """Django's cookie storage with a ``__Host-`` cookie name, which other hosts cannot set."""

    cookie_name = "__Host-messages" if settings.HTTPS else CookieStorage.cookie_name


class MessageStorage(FallbackStorage):
    """Stores messages in ``HostCookieStorage``, or in the session if they are too long."""

    storage_classes = (HostCookieStorage, SessionStorage)
