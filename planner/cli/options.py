"""Arguments that several commands share."""

import argparse


def add_plan_argument(command: argparse.ArgumentParser, verb: str) -> None:
    """Add the plan file argument. ``verb`` says in its help what the command does with the plan."""
    command.add_argument(
        "file", metavar="FILE", help=f"plan file to {verb}, or - to read from standard input"
    )


def add_format_option(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "--format", choices=("text", "json"), default="text", help="output format (default: text)"
    )
