"""Alias that keeps the former name of the ``recheck_plans`` command working."""

from planner.management.commands.recheck_plans import Command as Command
