"""Maps the former titles of build steps and acceptance tests to their stable keys.

Build logs identify a step by its title, and stored progress did so before it had keys. When you
reword a title that has been released, add the old title here. Never change or remove an entry.
"""

import json
import re
from functools import cache
from pathlib import Path
from typing import NamedTuple


class Successor(NamedTuple):
    key: str
    is_test: bool


# The keys of removed tasks, each with the task that makes the same check today. Results for other
# removed tasks are listed as results for earlier steps.
SUCCESSORS = {
    "test-witness-failure": Successor("fail-witness", is_test=True),
    "quorum-witness": Successor("fail-witness", is_test=True),
    "hosts-files": Successor("dns", is_test=True),
    "validation-warnings": Successor("validate-cluster", is_test=False),
    "cluster-health": Successor("create-cluster", is_test=False),
    "cno": Successor("protect-cno", is_test=False),
    "time-sync": Successor("join-domain", is_test=False),
    "cluster-networks": Successor("configure-cluster-networks", is_test=False),
    "ping": Successor("test-connectivity", is_test=False),
    "network-intents": Successor("set-up-network-atc", is_test=False),
    "disk-paths": Successor("check-disks", is_test=False),
    "csv-writes": Successor("move-csvs", is_test=False),
    "csv-bitlocker": Successor("move-csvs", is_test=False),
    "cluster-roles": Successor("create-vms", is_test=False),
    "live-migration": Successor("test-vm-migration", is_test=False),
    "create-vms": Successor("create-test-vm", is_test=False),  # in a migration
    "node-maintenance": Successor("test-drain", is_test=False),
    "anti-affinity": Successor("set-vm-placement", is_test=False),
}
# Steps that used to be part of another step, whose result counts until they have their own.
SPLIT_FROM = {"create-test-vm": "run-acceptance-tests"}

# Titles that contain values from the plan. The first pattern that matches wins.
PATTERNS = {
    r"install (.+)": r"install:\1",
    r"(?:move|migrate) (.+)": r"migrate:\1",
    r"create the virtual switch.+": "create-virtual-switches",
    r"create (?:the|nic) team (.+)": r"create-team:\1",
    r"create the virtual network (.+)": r"create-virtual-network:\1",
    r"create the (?:shares|file shares?) .+": "create-shares",
    r"create .+ in vmm": "create-vmm-switches",
    r"select another type for the team (.+)": r"select-team-type:\1",
    r"set the storage controllers to .+": "set-controller-mode",
    r"let the applications of (.+) copy themselves": r"replicate-applications:\1",
    r"replicate the volumes of (.+)": r"replicate-volumes:\1",
    r"replicate the volumes for (.+)": r"replicate-volumes:\1",
    r"configure application-level replication for (.+)": r"replicate-applications:\1",
    r"configure a backup copy for (.+)": r"copy-backup:\1",
    r"(?:copy|replicate) (.+) to azure": r"replicate-to-azure:\1",
    r"keep a copy of the backup of (.+)": r"copy-backup:\1",
    r"unplug the cable of (.+) of (\S+)(?: \(.+\))?\.": r"fail-port:\2/\1",
    r"unplug all power cables of (.+) while it runs vms\.": r"fail-node:\1",
    r"remove or stop (?:controller )?(.+?) of (.+)\.": r"fail-controller:\2/\1",
    r"disconnect (?:site link )?(.+)\.": r"fail-link:\1",
    r"switch off (?:power feed )?(.+)\.": r"power-off:\1",
}


def key_of_released_title(title: str) -> str:
    """Return the key of the task that used to have this title, or "" if none had."""
    text = _normalize(title).partition(" repeat this ")[0]
    if key := _fixed_titles().get(text):
        return key
    for pattern, template in PATTERNS.items():
        if match := re.fullmatch(pattern, text):
            return match.expand(template)
    return ""


def released_titles(key: str) -> tuple[str, ...]:
    """Return the titles that a task used to have, except those with values in them."""
    return tuple(title for title, task_key in _keys_by_title().items() if task_key == key)


@cache
def _keys_by_title() -> dict[str, str]:
    keys: dict[str, str] = json.loads(Path(__file__).with_suffix(".json").read_bytes())
    return keys


@cache
def _fixed_titles() -> dict[str, str]:
    return {_normalize(title): key for title, key in _keys_by_title().items()}


def _normalize(title: str) -> str:
    return " ".join(title.split()).casefold()
