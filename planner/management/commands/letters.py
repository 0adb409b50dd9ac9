"""Alias that keeps the former name of the ``mail_queue`` command working."""

from planner.management.commands.mail_queue import Command as Command
