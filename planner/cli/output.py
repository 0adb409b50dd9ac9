"""The output functions and exit codes that commands share."""

import json
import sys
from collections.abc import Iterable

OK, UNUSABLE = 0, 2


def print_error(text: str) -> None:
    """Print a message to standard error."""
    print(text, file=sys.stderr)


def print_lines(lines: Iterable[str]) -> None:
    print("\n".join(lines))


def print_json(content: object) -> None:
    print(json.dumps(content, indent=2, ensure_ascii=False))
