#!/usr/bin/env python
"""Django's command-line utility for this project."""

import gc
import os
import sys

if __name__ == "__main__":
    gc.set_threshold(100_000, 10, 10)  # collect rarely, since startup creates little garbage
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "planner.settings")
    from django.core.exceptions import ImproperlyConfigured
    from django.core.management import execute_from_command_line

    try:
        execute_from_command_line(sys.argv)
    except ImproperlyConfigured as error:
        if "--traceback" in sys.argv:
            raise
        sys.exit(str(error))
