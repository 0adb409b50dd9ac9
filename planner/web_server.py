"""Gunicorn settings. Run ``gunicorn --config python:planner.web_server planner.wsgi``."""

import gc
import sys
from typing import Any

from gunicorn.glogging import Logger

from planner import settings
from planner.web.http.request_log import LineFormatter, NoSecrets


class ServerLog(Logger):
    """A gunicorn logger that formats the error log like the app's log, but not the access log."""

    def setup(self, cfg: Any) -> None:
        """Add ``NoSecrets`` to all handlers and ``LineFormatter`` to the error log handlers."""
        super().setup(cfg)  # type: ignore[no-untyped-call]  # gunicorn is untyped
        for log in (self.error_log, self.access_log):
            for handler in log.handlers:
                handler.addFilter(NoSecrets())
        for handler in self.error_log.handlers:
            handler.setFormatter(LineFormatter(as_json=settings.LOG_FORMAT == "json"))


workers = settings.WEB_WORKERS
threads = 4
# In seconds. With a short timeout, a client that polls every two seconds would hit connections as
# they close.
keepalive = 30
preload_app = True  # replacement workers start faster
control_socket_disable = True
loglevel = "warning"
logger_class = ServerLog


def when_ready(server: Any) -> None:
    """Import all views before the workers fork, instead of on each worker's first request.

    The loaded objects are frozen so that garbage collection skips them, because scanning them would
    take a tenth of a second.
    """
    import planner.urls  # noqa: F401

    gc.freeze()
    # The default thresholds keep rescanning a plan's objects. With much higher ones, a single
    # collection would double the time of a live update.
    gc.set_threshold(5_000, 3, 30)
    gc.enable()
    # Switch threads after 1 ms instead of 5 ms. A save does many reads and writes, and after each
    # one it has to wait for any CPU-bound thread.
    sys.setswitchinterval(0.001)
