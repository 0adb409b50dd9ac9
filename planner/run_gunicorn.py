"""Starts gunicorn without importing anything from the current directory.

Gunicorn adds the current directory to the import path, so a folder named ``planner`` or ``django``
in the directory from which the server was started would be run in place of the installed code.
"""

import gc
import sys
from pathlib import Path

from gunicorn.app.wsgiapp import WSGIApplication


class Server(WSGIApplication):
    """Gunicorn's command-line application, with Clusterwright's folder on the import path."""

    def chdir(self) -> None:
        """Stay in the current directory, and make only this installation importable."""
        installation = str(Path(__file__).resolve().parent.parent)
        if installation not in sys.path:
            sys.path.insert(0, installation)


if __name__ == "__main__":
    gc.disable()  # Startup creates little garbage. ``web_server.when_ready`` enables it again.
    Server().run()  # type: ignore[no-untyped-call]  # gunicorn has no type annotations
