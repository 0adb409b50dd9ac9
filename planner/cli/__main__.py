"""Entry point for ``python -m planner.cli``."""

import sys

from planner.cli import main

sys.exit(main())
