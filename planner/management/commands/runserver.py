"""Django's development server, extended with what ``serve`` provides.

It runs with the same settings as ``serve``. In particular, it does not turn on ``DEBUG``.
"""

import os
import subprocess
from typing import Any

from django.conf import settings
from django.contrib.staticfiles.management.commands import runserver
from django.core.management import call_command
from django.db import connections
from django.utils.autoreload import BaseReloader, autoreload_started

from planner.management.commands import serve
from planner.paths import PACKAGE
from planner.services.backup.installation import needs_upgrade


class Command(runserver.Command):
    """Adds static files, the setup link and document workers, which restart with the server."""

    help = "Start a development server and a document worker that restart when the code changes."
    default_port = str(settings.PORT)
    addr: str  # set by Django

    def run(self, **options: Any) -> None:
        """Serve until the server is stopped or reloaded, and then stop its workers."""
        self.workers: list[subprocess.Popen[bytes]] = []
        autoreload_started.connect(watch_unimported_files)
        try:
            super().run(**options)
        finally:
            serve.stop_processes(self.workers)

    def get_handler(self, *args: Any, **options: Any) -> Any:
        """Create the cache table and collect the static files before loading the application."""
        call_command("createcachetable", verbosity=0)
        serve.collect_static()
        return super().get_handler(*args, **options)

    def on_bind(self, server_port: int) -> None:
        """Start the workers and print the setup link, now that the port is known."""
        super().on_bind(server_port)
        # This process and the workers need the port for links in emails.
        settings.PORT = server_port
        os.environ["PORT"] = str(server_port)
        prefix = serve.ends_with_parent()
        for command in serve.workers():
            self.workers.append(subprocess.Popen([*prefix, *command]))  # noqa: S603 - our own
        if needs_upgrade():
            self.stdout.write("Restart the server after you have applied the migrations.")
        else:
            address = settings.PUBLIC_URL or serve.local_address(self.addr, server_port)
            self.stdout.write("".join(serve.startup_notices(address)))
        self.stdout.flush()
        connections.close_all()


def watch_unimported_files(sender: BaseReloader, **kwargs: Any) -> None:
    """Also reload for code that only the workers import, and for static files.

    With ``DEBUG``, Django serves static files straight from their source and needs no restart.
    """
    sender.watch_dir(PACKAGE, "**/*.py")
    if not settings.DEBUG:
        for folder in settings.STATICFILES_DIRS:
            sender.watch_dir(folder, "**/*.*")
