"""Sums up what a planned change does to a running cluster, at the level that a buyer decides on."""

from collections import Counter
from collections.abc import Iterator
from enum import Enum, auto

from planner.engine.analysis.connections.multipath import has_paths_without_mpio
from planner.engine.analysis.new_replicas import newly_replicated
from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.lifecycle import versions_after
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import (
    devices,
    existing_device,
    renamed_baseline,
    retired_devices,
)
from planner.engine.core.workload.backup import sells_backup
from planner.engine.offers.pieces import hardware
from planner.engine.schema import Node, StorageArray, Switch


class Measure(Enum):
    """A type of work in a planned change, with the most significant first."""

    REPLACE_SERVERS = auto()
    REPLACE_ARRAYS = auto()
    UPGRADE_WINDOWS = auto()
    ADD_SERVERS = auto()
    ADD_ARRAYS = auto()
    REPLICATE_VMS = auto()
    ADD_BACKUP = auto()
    ADD_SWITCHES = auto()
    REPLACE_SWITCHES = auto()
    ADD_CONTROLLERS = auto()
    ADD_NETWORK_CARDS = auto()
    ADD_STORAGE_CARDS = auto()
    ADD_MEMORY = auto()
    ADD_PROCESSORS = auto()
    ADD_GPUS = auto()
    ADD_DRIVES = auto()
    EXPAND_ARRAYS = auto()
    REMOVE_SERVERS = auto()
    REMOVE_ARRAYS = auto()
    REMOVE_SWITCHES = auto()
    ENABLE_MPIO = auto()
    SET_WITNESS = auto()
    CHANGE_VOLUMES = auto()
    CHANGE_NETWORK = auto()


DEVICE_MEASURES = {
    Node: (Measure.REPLACE_SERVERS, Measure.ADD_SERVERS, Measure.REMOVE_SERVERS),
    StorageArray: (Measure.REPLACE_ARRAYS, Measure.ADD_ARRAYS, Measure.REMOVE_ARRAYS),
    Switch: (Measure.REPLACE_SWITCHES, Measure.ADD_SWITCHES, Measure.REMOVE_SWITCHES),
}
UPGRADE_MEASURES = {  # by ``Piece.type``
    "memory": Measure.ADD_MEMORY,
    "processor": Measure.ADD_PROCESSORS,
    "gpu": Measure.ADD_GPUS,
    "nic": Measure.ADD_NETWORK_CARDS,
    "fibre_channel": Measure.ADD_STORAGE_CARDS,
    "sas": Measure.ADD_STORAGE_CARDS,
    "hba": Measure.ADD_STORAGE_CARDS,
    "interface": Measure.ADD_STORAGE_CARDS,
    "capacity": Measure.EXPAND_ARRAYS,
    "controller": Measure.ADD_CONTROLLERS,
}


@once_per_plan
def measures(plan: Plan) -> dict[Measure, int]:
    """Map each type of work to the number of devices or parts. Minor settings are left out."""
    if not plan.is_change:
        return {}
    counts = Counter(dict(_device_measures(plan)))
    for part in hardware(plan):
        if part.is_added:
            is_drive = part.piece.kind == "drive"
            counts[Measure.ADD_DRIVES if is_drive else UPGRADE_MEASURES[part.piece.type]] += (
                part.count
            )
    counts.update(_configuration_measures(plan))
    return {measure: counts[measure] for measure in Measure if counts[measure]}


def _device_measures(plan: Plan) -> Iterator[tuple[Measure, int]]:
    new = Counter(type(device) for device in devices(plan) if not existing_device(plan, device))
    retired = Counter(map(type, retired_devices(plan)))
    for kind, (replacing, adding, removing) in DEVICE_MEASURES.items():
        if new[kind]:
            yield (replacing if retired[kind] else adding), new[kind]
        else:
            yield removing, retired[kind]


def _configuration_measures(plan: Plan) -> Iterator[Measure]:
    today = renamed_baseline(plan)
    if versions_after(plan)[0] != versions_after(today)[0]:
        yield Measure.UPGRADE_WINDOWS
    if plan.recovery != today.recovery and newly_replicated(today, plan).recovery:
        yield Measure.REPLICATE_VMS
    if sells_backup(plan):
        yield Measure.ADD_BACKUP
    if plan.storage.mpio.enabled and has_paths_without_mpio(today):
        yield Measure.ENABLE_MPIO
    if plan.quorum.witness.type not in (today.quorum.witness.type, "none", None):
        yield Measure.SET_WITNESS
    if _volume_sizes(plan) != _volume_sizes(today):
        yield Measure.CHANGE_VOLUMES
    kept_nodes = (node for node in plan.nodes if existing_device(plan, node))
    is_recabled = any(
        _cabling(node) != _cabling(today.node_by_name[node.name.casefold()]) for node in kept_nodes
    )
    if is_recabled or plan.teams != today.teams or plan.virtual_switches != today.virtual_switches:
        yield Measure.CHANGE_NETWORK


def _volume_sizes(plan: Plan) -> Counter[float | None]:
    return Counter(volume.size_gib for volume in plan.storage.volumes if volume.purpose == "csv")


def _cabling(node: Node) -> set[tuple[str, str]]:
    return {(port.name, port.switch) for port in ports(node) if port.switch}
