"""Decides which VMs of an export to import, and gives a reason for each one skipped."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from fnmatch import translate
from typing import Literal

from planner.engine.importers.vms.inventory import SourceVm

POWER = {"on": "running", "off": "powered off", "suspended": "suspended", "": "unknown state"}
RUNNING = frozenset({"on", "suspended", ""})  # VMs that need memory, or may need it
LEFT_OUT = ("vCLS*",)  # agents that vCenter creates for itself


@dataclass(frozen=True, slots=True, kw_only=True)
class ImportChoices:
    """The options that the user chose for a VM import.

    ``clusters`` and ``power`` filter the VMs, and None selects all. ``leave_out`` holds name
    patterns with ``*`` and ``?`` wildcards. ``apart`` names the rules that become anti-affinity
    groups. ``other_sheets`` includes the rows that were set aside, such as those of hosts.

    ``volumes`` maps existing datastores to plan volumes, ``volume`` is the default for all other
    disks, and ``format`` is the new disk format. ``one_disk`` creates a single disk if only the
    total size is known. ``prefer_source`` lets the export overwrite edited values, and ``again``
    reimports VMs that were removed from the plan.
    """

    clusters: frozenset[str] | None = None
    power: frozenset[str] | None = None
    templates: bool = False
    placeholders: bool = False
    other_sheets: bool = False
    leave_out: tuple[str, ...] = LEFT_OUT
    apart: frozenset[str] = frozenset()
    volume: str | None = None
    volumes: Mapping[str, str] = field(default_factory=dict)
    format: Literal["vhdx", "vhd"] | None = None
    one_disk: bool = False
    prefer_source: bool = False
    again: bool = False


def exclusion_check(choices: ImportChoices) -> Callable[[SourceVm], str]:
    """Return a function that gives the reason to skip a VM, or "" if it is to be imported."""
    patterns = [
        (pattern, re.compile(translate(pattern.casefold()))) for pattern in choices.leave_out
    ]

    def reason_to_skip(vm: SourceVm) -> str:
        if vm.left_out:
            return vm.left_out
        if vm.set_aside and not choices.other_sheets:
            return vm.set_aside
        if vm.template and not choices.templates:
            return "Template"
        if vm.placeholder and not choices.placeholders:
            return "Placeholder for a VM at another site"
        name = vm.name.casefold()
        for pattern, expression in patterns:
            if expression.match(name):
                return f"Name matches “{pattern}”"
        if choices.clusters is not None and vm.cluster not in choices.clusters:
            return f"Cluster not selected: {vm.cluster or 'none'}"
        if choices.power is not None and vm.power not in choices.power:
            return POWER[vm.power].capitalize()
        return ""

    return reason_to_skip
