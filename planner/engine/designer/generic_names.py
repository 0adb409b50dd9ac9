"""Replaces the names and labels in a design that could identify a client.

A text is *generic* if it has only the words listed here, one letter from A to D and small numbers,
as in ``iSCSI-A`` or ``Slot 3``.
"""

import re
from collections.abc import Iterable
from dataclasses import replace

from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.derived_values import default_title
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.editing.renaming import rename_ports
from planner.engine.core.hardware.far_ends import PORT_LISTS
from planner.engine.core.paths import map_parts, names_in, parts_at, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import free_names
from planner.engine.designer.networks.wiring import VM_NETWORK
from planner.engine.designer.questions.identity import with_renamed_nodes
from planner.engine.sizing.node_size import FIRST_NODE

_WORDS = """
    backup cache capacity card chassis cluster controller converged core csv data drives eth
    ethernet fabric fc feed fs gi hba hdd heartbeat hv iscsi lan live livemigration lom management
    mgmt migration network nic nvme ocp onboard pcie pdu port private quorum room route san set slot
    smb ssd stor storage sw switch te team tor ups validation virtual vm vms vmstore vmswitch volume
    vsw vswitch witness
"""
WORDS = frozenset(_WORDS.split())
LETTERS = ("a", "b", "c", "d")
SMALL_NUMBER = re.compile("[0-9]{1,2}")
MAX_NUMBERS = 3  # as in Gi1/0/48
TOKEN = re.compile("[0-9]+|[^0-9 _/:-]+")

# The first name of the series from which each list's other items are named
FIRST_NAMES = {
    "sites": "Room 1",
    "site_links": "Route 1",
    "switches": "Switch-1",
    "teams": "Team-1",
    "virtual_switches": "VM-Switch-1",
    "virtual_sans": "Virtual-SAN-1",
    "storage/arrays": "SAN01",
    "storage/volumes": "Volume01",
}
FIRST_NAMES_IN_DEVICES = {
    "nodes/*/nics": "NIC1",
    "nodes/*/hbas": "HBA1",
    "nodes/*/drives": "Drives 1",
    "storage/arrays/*/ports": "Port 1",
}
NETWORK_NAMES = {  # The first purpose that a network has names it.
    "management": "LAN",
    "iscsi": "iSCSI",
    "smb": "Storage",
    "cluster": "Heartbeat",
    "live_migration": "Live-Migration",
    "vm": VM_NETWORK,
    "backup": "Backup",
}
# Labels that group items. Equal labels get the same substitute, so that the groups remain.
GROUP_LABELS = {
    "Card 1": ("nodes/*/nics/*/card", "nodes/*/hbas/*/card"),
    "Chassis 1": ("nodes/*/chassis",),
    "Controller 1": ("storage/arrays/*/ports/*/controller", "storage/arrays/*/standby_controller"),
    "Fabric 1": ("switches/*/fabric",),
}
# Labels that are cleared unless they are generic
PLAIN_LABELS = (
    "host/system_drive",
    "nodes/*/management_switch_port",
    "nodes/*/nics/*/port",
    "nodes/*/nics/*/slot",
    "nodes/*/nics/*/switch_port",
    "nodes/*/hbas/*/port",
    "nodes/*/hbas/*/switch_port",
    "storage/arrays/*/ports/*/switch_port",
)
POWER_FEEDS = ("switches/*/power_feeds", "nodes/*/power_feeds", "storage/arrays/*/power_feeds")


def is_generic(text: str) -> bool:
    others = [token for token in TOKEN.findall(text.casefold()) if token not in WORDS]
    letters = [token for token in others if token in LETTERS]
    numbers = [token for token in others if SMALL_NUMBER.fullmatch(token)]
    has_other_text = len(others) > len(letters) + len(numbers)
    return not has_other_text and len(letters) <= 1 and len(numbers) <= MAX_NUMBERS


def with_generic_names(plan: Plan) -> Plan:
    """Return the plan with generic names and labels, apart from those of its VMs."""
    plan = replace(plan, title=default_title(None))
    plan = with_renamed_nodes(plan, free_names(FIRST_NODE, len(plan.nodes), ()))
    plan = _with_generic_networks(plan)
    for pattern, first_name in FIRST_NAMES.items():
        new_names = _substitutes(values_at(plan, f"{pattern}/*/name").values(), first_name)
        list_path = tuple(names_in(pattern))
        plan = apply_renames(plan, list_path, list_path[-1], new_names)
    for pattern, first_name in FIRST_NAMES_IN_DEVICES.items():
        plan = _with_generic_parts(plan, pattern, first_name)
    for first_label, patterns in GROUP_LABELS.items():
        plan = _with_generic_groups(plan, patterns, first_label)
    # These come last, because the label of a direct cable names the port at its far end.
    for pattern in PLAIN_LABELS:
        plan = map_parts(plan, pattern, lambda _, text: text if text and is_generic(text) else None)
    for pattern in POWER_FEEDS:
        plan = map_parts(
            plan, pattern, lambda _, feeds: feeds if all(map(is_generic, feeds)) else ()
        )
    return plan


def _substitutes(texts: Iterable[str], first: str) -> dict[str, str]:
    """Map each text that is not generic, case-folded, to an unused name from ``first`` on."""
    distinct_texts = list(dict.fromkeys(text.casefold() for text in texts))
    private_texts = [text for text in distinct_texts if not is_generic(text)]
    new_names = free_names(first, len(private_texts), distinct_texts)
    return dict(zip(private_texts, new_names, strict=True))


def _with_generic_networks(plan: Plan) -> Plan:
    """Name each network after its traffic, unless its name is generic and has no VLAN in it."""
    new_names: dict[str, str] = {}
    for network in plan.networks:
        if is_generic(network.name) and not re.search("[0-9]{2}", network.name):
            continue
        names = [name for purpose, name in NETWORK_NAMES.items() if purpose in network.purposes]
        taken = [*plan.network_by_name, *new_names.values()]
        new_names[network.name] = free_name(names[0] if names else "Network", taken)
    return apply_renames(plan, ("networks",), "networks", new_names)


def _with_generic_parts(plan: Plan, pattern: str, first_name: str) -> Plan:
    """Rename the items of a list in every device, so that equal names stay equal."""
    parts = parts_at(plan, f"{pattern}/*")
    new_names = _substitutes((part.name for _, part in parts), first_name)
    plan = _substitute(plan, f"{pattern}/*/name", new_names)
    list_name = names_in(pattern)[-1]
    if list_name not in PORT_LISTS:
        return plan
    renames = []
    for (*_, device, _, old_name), _ in parts:
        if old_name.casefold() in new_names:
            renames.append((device, old_name, new_names[old_name.casefold()]))
    return rename_ports(plan, list_name, renames)


def _with_generic_groups(plan: Plan, patterns: tuple[str, ...], first_label: str) -> Plan:
    labels = [label for pattern in patterns for label in values_at(plan, pattern).values()]
    new_labels = _substitutes(labels, first_label)
    for pattern in patterns:
        plan = _substitute(plan, pattern, new_labels)
    return plan


def _substitute(plan: Plan, pattern: str, new_texts: dict[str, str]) -> Plan:
    return map_parts(plan, pattern, lambda _, text: text and new_texts.get(text.casefold(), text))
