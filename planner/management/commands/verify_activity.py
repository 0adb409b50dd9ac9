"""Alias that keeps the former name of the ``verify_audit_log`` command working."""

from planner.management.commands.verify_audit_log import Command as Command
