"""The storage chapter: arrays or local drives, volumes, storage paths and zones."""

from collections.abc import Iterator

from planner.engine.analysis.failures.replicas import standby_arrays
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, choice, number, tb, whole_gib
from planner.engine.documents.build_steps.plan_terms import uses_storage_replica
from planner.engine.documents.build_steps.storage.storage_data import lun_arrays, presenting_arrays
from planner.engine.documents.chapters.configuration import iscsi_sessions, storage, zoning
from planner.engine.documents.chapters.configuration.shared_tables import (
    Header,
    Row,
    Setting,
    Values,
    names_text,
    node_rows_table,
    script_values,
    settings_table,
    size_text,
    tidy,
)
from planner.engine.documents.content.blocks import DASH, Block, Table, Text
from planner.engine.schema import Node

POOL = "storage_spaces_direct"
PROTOCOLS = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS", "smb": "SMB 3"}
PARITY_TIER = (
    ("Resiliency setting", "Parity"),
    ("Number of data copies", "2"),
    ("Physical disk redundancy", "1"),
    ("Number of groups", "1"),
    ("Fault domain awareness", "StorageScaleUnit"),
    ("Column isolation", "PhysicalDisk"),
)
MIRROR_TIER = (("Resiliency setting", "Mirror"), ("Number of data copies", "4"))


def storage_layout(plan: Plan) -> tuple[Block, ...]:
    tables = tuple(_tables(plan))
    introduction = " ".join(_introduction(plan))
    return (Text(introduction), *tables) if tables and introduction else tables


def _introduction(plan: Plan) -> Iterator[str]:
    if plan.storage.type == POOL:
        yield "Storage Spaces Direct combines the nodes' local drives into one storage pool."
    active_arrays = (
        array for array in plan.storage.arrays if array.name.casefold() not in standby_arrays(plan)
    )
    by_type = by_key((plan.type_of(array), array.name) for array in active_arrays)
    for kind, names in by_type.items():
        over = f" over {PROTOCOLS[kind]}" if kind in PROTOCOLS else ""
        yield f"The nodes connect to {and_list(names)}{over}."
    if uses_storage_replica(plan):
        yield (
            "With Storage Replica, a node must connect only to the array at its own site. Each "
            "replicated volume also needs a log LUN on both arrays and a destination LUN."
        )
    for pair in _active_active_pairs(plan):
        yield f"{and_list(pair)} are an active-active pair and present the same LUNs."
    if not plan.storage.volumes:
        yield (
            "No volumes were recorded." if plan.is_existing else "No volumes have been defined yet."
        )


def _active_active_pairs(plan: Plan) -> list[list[str]]:
    pairs = []
    for array in lun_arrays(plan):
        names = sorted({presenter.name for presenter in presenting_arrays(plan, array)})
        if len(names) > 1 and names not in pairs:
            pairs.append(names)
    return pairs


def _tables(plan: Plan) -> Iterator[Table]:
    yield from tidy(storage.array_table(plan), storage.ARRAY_SENTENCES)
    yield from tidy(storage.port_table(plan))
    yield from _drives(plan)
    yield from tidy(storage.volume_table(plan), storage.VOLUME_SENTENCES)
    yield from settings_table("Storage Spaces Direct settings", _pool_settings(plan))
    yield from tidy(storage.share_table(plan))
    expected = iscsi_sessions.expected_paths(plan)
    if expected and any(array.ports for array in plan.storage.arrays):
        yield from tidy(expected)
    yield from iscsi_sessions.initiator_tables(plan)
    yield from zoning.fibre_channel_tables(plan)


def _drives(plan: Plan) -> tuple[Table, ...]:
    def rows(node: Node) -> Iterator[Row]:
        for drive in node.drives:
            media = choice(drive.media, "Drive.media")
            bus = choice(drive.bus, "Drive.bus")
            name = media if plan.is_existing else drive.name  # Windows has no name for them
            yield (
                name,
                drive.model,
                "" if media == name else media,
                "" if bus in (media, name) else bus,
                choice(drive.role or "automatic", "Drive.role"),
                number(drive.count),
                None if drive.size_gib is None else _drive_size(drive.size_gib),
            )

    headers: tuple[Header, ...] = (
        *("Drives", "Model", "Media", "Bus", "Role"),
        ("Drives per node", "number"),
        ("Size", "number"),
    )
    return node_rows_table(plan, "Local drives", headers, rows)


def _drive_size(size_gib: float) -> str:
    return f"{whole_gib(size_gib)} ({tb(size_gib, 2)})"


def _pool_settings(plan: Plan) -> Iterator[tuple[str, tuple[Setting, ...]]]:
    """Yield the parameters with which the pool, its tier templates and its volumes are created."""
    values = script_values(plan)
    models = filter(None, values.get("Cluster", {}).get("CacheModels", ()))
    yield "Storage pool", (("Cache device model", and_list(models)),)
    for tier in values.get("StorageTiers", ()):
        layout = PARITY_TIER if tier.get("Parity") else MIRROR_TIER
        yield f"Tier template {tier['FriendlyName']}", (("Media type", tier["MediaType"]), *layout)
    pooled = (volume for volume in values.get("Volumes", ()) if volume.get("Pooled"))
    names_by_settings = by_key(
        (tuple(_volume_settings(plan, volume)), volume["Name"]) for volume in pooled
    )
    for settings, names in names_by_settings.items():
        yield f"Volume{'s' if len(names) > 1 else ''} {names_text(names)}", settings


def _volume_settings(plan: Plan, volume: Values) -> Iterator[Setting]:
    yield "File system", volume["FileSystem"]
    if "Resiliency" in volume:
        yield "Resiliency setting", volume["Resiliency"]
        yield "Physical disk redundancy", number(volume["Redundancy"])
    for tier, size in zip(volume.get("Tiers", ()), volume.get("TierSizesGB", ()), strict=True):
        yield f"Size of the tier {tier}", size_text(plan, size) or DASH
