"""Reads the arrays, the storage pool, their volumes and the witness."""

from collections.abc import Iterator, Sequence

from planner.analysis.failures import Component
from planner.analysis.failures.components import with_kind
from planner.core.formatting import pluralize, storage_size
from planner.core.grouping import by_key
from planner.core.hosted_arrays import is_hosted
from planner.core.paths import path
from planner.core.plan import Plan
from planner.core.standby import standby_ports
from planner.core.unread_nodes import nodes_with_unknown_drives
from planner.diagrams.cluster.certification import worst_mark
from planner.diagrams.cluster.model import Controller, Part, State, Store
from planner.diagrams.cluster.options import DrawingOptions
from planner.diagrams.cluster.ports import array_port
from planner.diagrams.cluster.servers import STATES, cache_drives, site_count
from planner.diagrams.failure_overlay import FailureOverlay
from planner.diagrams.text import SEPARATOR
from planner.schema import StorageArray, Volume

WITNESS_ID = "quorum/witness"
PROTOCOLS = {
    "iscsi": "iSCSI",
    "fibre_channel": "Fibre Channel",
    "fcoe": "FCoE",
    "sas": "SAS",
    "smb": "SMB 3",
}
WITNESSES = {
    "disk": "Disk witness",
    "disk_only": "Quorum disk",
    "file_share": "File share witness",
    "cloud": "Cloud witness",
    "usb": "USB witness",
}


class StorageReader:
    """Turns the storage of a plan into the boxes of the drawing."""

    def __init__(self, plan: Plan, options: DrawingOptions, damage: FailureOverlay) -> None:
        self.plan, self.options, self.damage = plan, options, damage

    def array(self, array: StorageArray) -> Store:
        plan, name = self.plan, array.name
        state = STATES[self.damage.array(name)]
        size = f"{storage_size(array.usable_gib)} usable" if array.usable_gib else ""
        size = "" if self.options.anonymous else size  # the proposal states it in its own unit
        protocol = PROTOCOLS.get(plan.type_of(array) or "")
        hosted = is_hosted(plan, array)
        if hosted:
            protocol = "Runs on the servers" if self.options.anonymous else "Runs on the nodes"
        note = SEPARATOR.join(filter(None, (protocol, size)))
        note = {"failed": "Failed", "stopped": "Unreachable"}.get(state, note)
        array_id = path("storage", "arrays", name)
        volumes = [volume for volume in plan.storage.volumes if self._is_on(volume, array)]
        certifications = ((array.certification, version) for version in plan.node_versions)
        component = None if hosted else Component("array", (name,))
        boxes = self._volumes(volumes, "share" if plan.type_of(array) == "smb" else "volume")
        copies = tuple(self._replicas(array))
        return Store(
            "pool" if hosted else "array",
            Part(array_id, self._array_title(array), note, state, component),
            () if hosted else tuple(self._controllers(array)),
            boxes[0] + copies,
            boxes[1] + copies,
            mark=worst_mark(plan, certifications) if self.options.marks else None,
        )

    def _replicas(self, array: StorageArray) -> Iterator[Part]:
        for source in () if self.options.anonymous else self.plan.storage.arrays:
            if (source.replicates_to or "").casefold() == array.name.casefold():
                state: State = "stopped" if self.damage.array(array.name) else ""
                yield Part("", "Replicas", "Offline" if state else f"from {source.name}", state)

    def _is_on(self, volume: Volume, array: StorageArray) -> bool:
        """Return whether an array holds a volume. A volume that names none is on the only one."""
        if volume.array:
            return volume.array.casefold() == array.name.casefold()
        return list(self.plan.arrays_of(self.plan.storage_of(volume) or "")) == [array]

    def _array_title(self, array: StorageArray) -> str:
        if not self.options.anonymous:
            return array.name
        arrays = self.plan.storage.arrays
        kind = "File server" if self.plan.type_of(array) == "smb" else "Storage array"
        kind = "Storage software" if is_hosted(self.plan, array) else kind
        return f"{kind} {arrays.index(array) + 1}" if len(arrays) > 1 else kind

    def _controllers(self, array: StorageArray) -> Iterator[Controller]:
        groups = by_key(((port.controller or "").casefold(), port) for port in array.ports)
        has_failed = any(self.damage.controller(array.name, name) for name in groups)
        standby = () if has_failed else standby_ports(array)
        for number, group in enumerate(groups.values(), start=1):
            ports = tuple(array_port(self.plan, array, port) for port in group)
            name = group[0].controller
            if not name:
                yield Controller(None, ports)
                continue
            title = with_kind("Controller", str(number) if self.options.anonymous else name)
            state: State = "failed" if self.damage.controller(array.name, name) == "lost" else ""
            component = Component("controller", (array.name, name))
            part_id = path("storage", "arrays", array.name, "controllers", name)
            note = "Standby" if group[0] in standby else "Active" if standby else ""
            yield Controller(Part(part_id, title, note, state, component), ports)

    def replication(self) -> Iterator[Part]:
        """Return a box for each pair of arrays that replicate in one or both directions."""
        pairs: dict[frozenset[str], Part] = {}
        for array in self.plan.storage.arrays:
            if target := self.plan.array_by_name.get((array.replicates_to or "").casefold()):
                pair = frozenset((array.name, target.name))
                word = "and" if pair in pairs else "to"
                ends = sorted((array, target), key=self.plan.storage.arrays.index)
                first, second = map(self._array_title, ends if pair in pairs else (array, target))
                is_local = (array.site or "").casefold() == (target.site or "").casefold()
                note = f"{first} {word} {second}"
                pairs[pair] = Part("", "Storage replication", note, is_local=is_local)
        return iter(pairs.values())

    def without_array(self) -> Store | None:
        """Return the storage pool, or a placeholder if the plan has neither a pool nor an array."""
        storage = self.plan.storage
        volumes = self._volumes(
            [volume for volume in storage.volumes if not volume.array], "volume"
        )
        if storage.type == "storage_spaces_direct":
            count = sum(drive.count or 0 for node in self.plan.nodes for drive in node.drives)
            hosts = "the servers" if self.options.anonymous else "the nodes"
            hosts = f"{site_count(self.plan)} sites" if site_count(self.plan) > 1 else hosts
            note = f"{pluralize(count, 'drive')} in {hosts}" if count else "No drives yet"
            cache = sum(cache_drives(node) for node in self.plan.nodes)
            if cache and not self.options.anonymous:
                note += f", {cache:,} for cache"
            if count and nodes_with_unknown_drives(self.plan):
                note = f"At least {pluralize(count, 'drive')}"
            return Store("pool", Part("storage", "Storage pool", note), (), *volumes)
        if storage.arrays:
            return None
        title = "No array yet" if storage.type else "No storage yet"
        part = Part("storage", title, PROTOCOLS.get(storage.type or "", ""))
        return Store("missing", part, (), *volumes)

    def _volumes(
        self, volumes: Sequence[Volume], noun: str
    ) -> tuple[tuple[Part, ...], tuple[Part, ...]]:
        """Return a box for each volume, and the same volumes summed up in as few as possible."""
        witness = [self._witness_disk(volume) for volume in volumes if self._is_witness(volume)]
        data = [volume for volume in volumes if not self._is_witness(volume)]
        if self.options.anonymous:  # a buyer would take the small validation disk for VM storage
            data = [volume for volume in data if not _is_for_validation(volume)]
        by_state = by_key((self._volume_state(volume), volume) for volume in data)
        summary = [self._box("", self._count(group, noun), group) for group in by_state.values()]
        if self.options.anonymous:
            return tuple(summary), tuple(summary)
        each_one = [
            self._box(path("storage", "volumes", volume.name), volume.name, [volume])
            for volume in data
        ]
        return (*each_one, *witness), (*summary, *witness)

    def _count(self, volumes: Sequence[Volume], noun: str) -> str:
        csvs = sum(volume.purpose == "csv" for volume in volumes)
        if self.options.anonymous or noun == "share" or not csvs:
            return pluralize(len(volumes), noun)
        others = [volume for volume in volumes if volume.purpose != "csv"]
        kind = "test disk" if all(map(_is_for_validation, others)) else "disk"
        return pluralize(csvs, "CSV") + (f", {pluralize(len(others), kind)}" if others else "")

    def _box(self, part_id: str, title: str, volumes: Sequence[Volume]) -> Part:
        state = self._volume_state(volumes[0])
        size = "" if self.options.anonymous else _size(volumes)
        return Part(part_id, title, "Offline" if state else size, state)

    def _volume_state(self, volume: Volume) -> State:
        return "stopped" if self.damage.volume(volume.name) else ""

    def _is_witness(self, volume: Volume) -> bool:
        witness = self.plan.quorum.witness
        is_disk = witness.type in ("disk", "disk_only")
        return is_disk and volume.name.casefold() == (witness.volume or "").casefold()

    def _witness_disk(self, volume: Volume) -> Part:
        box = self._box(WITNESS_ID, "Witness", [volume])
        if self.damage.witness:
            return Part(WITNESS_ID, box.title, "Failed", "failed", Component("witness"))
        return Part(WITNESS_ID, box.title, box.note, box.state, Component("witness"))

    def witness(self, stores: Sequence[Store]) -> Part | None:
        """Return the witness, unless there is none or it is a volume in one of the ``stores``."""
        witness = self.plan.quorum.witness
        title = WITNESSES.get(witness.type or "")
        if title is None or any(
            volume.id == WITNESS_ID for store in stores for volume in store.volumes
        ):
            return None
        if self.options.anonymous:
            if witness.type in ("disk", "disk_only"):
                return None
            title = title if witness.type == "cloud" else "Tiebreaker"
        if self.damage.witness:
            return Part(WITNESS_ID, title, "Failed", "failed", Component("witness"))
        site = witness.site if witness.site and len(self.plan.sites) > 1 else ""
        return Part(WITNESS_ID, title, site, component=Component("witness"))


def _is_for_validation(volume: Volume) -> bool:
    return volume.purpose == "disk" and volume.size_gib == 1


def _size(volumes: Sequence[Volume]) -> str:
    if any(volume.size_gib is None for volume in volumes):
        return "Not sized"
    return storage_size(sum(volume.size_gib or 0 for volume in volumes))
