"""Reads the arrays, the storage pool, their volumes and the witness.

An "anonymous" drawing is the one for buyers, which uses plain words instead of names.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.failures import Component
from planner.engine.analysis.failures.components import with_kind
from planner.engine.analysis.failures.current_faults import already_down
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.running.unread_nodes import nodes_with_unknown_drives
from planner.engine.core.text.formatting import pluralize, storage_size, windows_size
from planner.engine.diagrams.cluster.certification import worst_mark
from planner.engine.diagrams.cluster.changes import is_new
from planner.engine.diagrams.cluster.model import Controller, Part, State, Store
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.ports import array_port
from planner.engine.diagrams.cluster.servers import STATES, cache_drives, site_count
from planner.engine.diagrams.failure_overlay import FailureOverlay
from planner.engine.schema import StorageArray, Volume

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


class VolumeBoxes(NamedTuple):
    """Two ways to show volumes: a box for each one, or a summary in as few boxes as possible."""

    detailed: tuple[Part, ...]
    summary: tuple[Part, ...]


def is_witness_box(box: Store | Part) -> bool:
    return isinstance(box, Part) and box.id == WITNESS_ID


class StorageReader:
    """Turns the storage of a plan into the boxes of the drawing."""

    def __init__(self, plan: Plan, options: DrawingOptions, damage: FailureOverlay) -> None:
        self.plan = plan
        self.options = options
        self.damage = damage

    def array(self, array: StorageArray) -> Store:
        """Return an array's box. Storage software that runs on the nodes is drawn like a pool."""
        plan = self.plan
        runs_on_nodes = is_hosted(plan, array)
        part = Part(
            id=path("storage", "arrays", array.name),
            title=self._array_title(array),
            state=STATES[self.damage.array(array.name)],
            component=None if runs_on_nodes else Component("array", (array.name,)),
            is_new=is_new(plan, array, self.options),
        )
        volumes = [volume for volume in plan.storage.volumes if self._is_on(volume, array)]
        boxes = self._volume_boxes(volumes, "share" if plan.type_of(array) == "smb" else "volume")
        replicas = tuple(self._replicas(array))
        certifications = ((array.certification, version) for version in plan.node_versions)
        return Store(
            kind="pool" if runs_on_nodes else "array",
            part=part,
            facts=tuple(self._array_facts(array, part.state)),
            controllers=() if runs_on_nodes else tuple(self._controllers(array)),
            volumes=boxes.detailed + replicas,
            summary=boxes.summary + replicas,
            mark=worst_mark(plan, certifications) if self.options.marks else None,
        )

    def _array_facts(self, array: StorageArray, state: State) -> Iterator[str]:
        if state:
            yield "Failed" if state == "failed" else "Unreachable"
            return
        if is_hosted(self.plan, array):
            yield f"Runs on the {self.options.node_noun}s"
        elif protocol := PROTOCOLS.get(self.plan.type_of(array) or ""):
            yield protocol
        if array.usable_gib and not self.options.anonymous:  # the proposal uses its own unit
            yield f"{storage_size(array.usable_gib)} usable"

    def _replicas(self, array: StorageArray) -> Iterator[Part]:
        if self.options.anonymous:
            return
        for source in self.plan.storage.arrays:
            if (source.replicates_to or "").casefold() == array.name.casefold():
                state: State = "stopped" if self.damage.array(array.name) else ""
                yield Part("", "Replicas", "Offline" if state else f"from {source.name}", state)

    def _is_on(self, volume: Volume, array: StorageArray) -> bool:
        """Return whether an array holds a volume. A volume that names none is on the only one."""
        if volume.array:
            return volume.array.casefold() == array.name.casefold()
        return list(self.plan.arrays_of(self.plan.storage_of(volume) or "")) == [array]

    def _array_title(self, array: StorageArray) -> str:
        if self.options.names_devices:
            return array.name
        arrays = self.plan.storage.arrays
        if is_hosted(self.plan, array):
            kind = "Storage software"
        elif self.plan.type_of(array) == "smb":
            kind = "File server"
        else:
            kind = "Storage array"
        return f"{kind} {arrays.index(array) + 1}" if len(arrays) > 1 else kind

    def _controllers(self, array: StorageArray) -> Iterator[Controller]:
        groups = by_key(((port.controller or "").casefold(), port) for port in array.ports)
        has_failed = any(self.damage.controller(array.name, name) for name in groups)
        # Controllers are labeled as active or standby only while all of them work.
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
            note = ""
            if standby:
                note = "Standby" if group[0] in standby else "Active"
            yield Controller(Part(part_id, title, note, state, component), ports)

    def replication(self) -> list[Part]:
        """Return a box for each pair of arrays that replicate in one or both directions."""
        boxes: dict[frozenset[str], Part] = {}
        for array in self.plan.storage.arrays:
            target = self.plan.array_by_name.get((array.replicates_to or "").casefold())
            if target is None:
                continue
            pair = frozenset((array.name, target.name))
            if pair in boxes:  # the target came first, and replicates to this array
                note = f"{self._array_title(target)} and {self._array_title(array)}"
            else:
                note = f"{self._array_title(array)} to {self._array_title(target)}"
            is_local = (array.site or "").casefold() == (target.site or "").casefold()
            boxes[pair] = Part("", "Storage replication", note, is_local=is_local)
        return list(boxes.values())

    def without_array(self) -> Store | None:
        """Return the storage pool, or a placeholder if the plan has neither a pool nor an array."""
        storage = self.plan.storage
        if storage.type == "storage_spaces_direct":
            store = Store("pool", Part("storage", "Storage pool"), (self._pool_drives_text(),))
        elif storage.arrays:
            return None
        else:
            title = "No array yet" if storage.type else "No storage yet"
            protocol = PROTOCOLS.get(storage.type or "")
            store = Store("missing", Part("storage", title), (protocol,) if protocol else ())
        boxes = self._volume_boxes(
            [volume for volume in storage.volumes if not volume.array], "volume"
        )
        return replace(store, volumes=boxes.detailed, summary=boxes.summary)

    def _pool_drives_text(self) -> str:
        count = sum(drive.count or 0 for node in self.plan.nodes for drive in node.drives)
        if not count:
            return "No drives yet"
        drives = pluralize(count, "drive")
        if nodes_with_unknown_drives(self.plan):
            return f"At least {drives}"
        sites = site_count(self.plan)
        location = f"{sites} sites" if sites > 1 else f"the {self.options.node_noun}s"
        cache_count = sum(cache_drives(node) for node in self.plan.nodes)
        if cache_count and not self.options.anonymous:
            return f"{drives} in {location}, {cache_count:,} for cache"
        return f"{drives} in {location}"

    def _volume_boxes(self, volumes: Sequence[Volume], noun: str) -> VolumeBoxes:
        data_volumes = [volume for volume in volumes if not self._is_witness(volume)]
        if self.options.anonymous:  # a buyer would take the small validation disk for VM storage
            vm_volumes = [volume for volume in data_volumes if not _is_for_validation(volume)]
            summary = self._summary(vm_volumes, noun)
            return VolumeBoxes(summary, summary)
        witness = [self._witness_disk(volume) for volume in volumes if self._is_witness(volume)]
        named_boxes = [
            self._box(path("storage", "volumes", volume.name), volume.name, [volume])
            for volume in data_volumes
        ]
        return VolumeBoxes((*named_boxes, *witness), (*self._summary(data_volumes, noun), *witness))

    def _summary(self, volumes: Sequence[Volume], noun: str) -> tuple[Part, ...]:
        """Return one box for the volumes that are online, and one for those that are offline."""
        groups = by_key((self._volume_state(volume), volume) for volume in volumes).values()
        return tuple(self._box("", self._count_text(group, noun), group) for group in groups)

    def _count_text(self, volumes: Sequence[Volume], noun: str) -> str:
        csvs = sum(volume.purpose == "csv" for volume in volumes)
        if self.options.anonymous or noun == "share" or not csvs:
            return pluralize(len(volumes), noun)
        others = [volume for volume in volumes if volume.purpose != "csv"]
        kind = "test disk" if all(map(_is_for_validation, others)) else "disk"
        return pluralize(csvs, "CSV") + (f", {pluralize(len(others), kind)}" if others else "")

    def _box(self, part_id: str, title: str, volumes: Sequence[Volume]) -> Part:
        state = self._volume_state(volumes[0])
        size = "" if self.options.anonymous else _size(volumes)
        if any(volume.name in guessed_volumes(self.plan) for volume in volumes):
            size = "Assumed"
        return Part(part_id, title, "Offline" if state else size, state)

    def _volume_state(self, volume: Volume) -> State:
        return "stopped" if self.damage.volume(volume.name) else ""

    def _is_witness(self, volume: Volume) -> bool:
        witness = self.plan.quorum.witness
        is_disk = witness.type in ("disk", "disk_only")
        return is_disk and volume.name.casefold() == (witness.volume or "").casefold()

    def _witness_fault(self) -> str:
        if Component("witness") in already_down(self.plan):
            return "Offline"
        return "Failed" if self.damage.witness else ""

    def _witness_disk(self, volume: Volume) -> Part:
        box = self._box(WITNESS_ID, "Witness", [volume])
        if fault := self._witness_fault():
            return Part(WITNESS_ID, box.title, fault, "failed", Component("witness"))
        return Part(WITNESS_ID, box.title, box.note, box.state, Component("witness"))

    def witness(self, stores: Sequence[Store]) -> Part | None:
        """Return the witness, unless there is none or it is a volume in one of the ``stores``."""
        witness = self.plan.quorum.witness
        title = WITNESSES.get(witness.type or "")
        volume_ids = {volume.id for store in stores for volume in store.volumes}
        if title is None or WITNESS_ID in volume_ids:
            return None
        if self.options.anonymous:
            if witness.type in ("disk", "disk_only"):
                return None
            if witness.type != "cloud":
                title = "Tiebreaker"
        if fault := self._witness_fault():
            return Part(WITNESS_ID, title, fault, "failed", Component("witness"))
        site = witness.site if witness.site and len(self.plan.sites) > 1 else ""
        return Part(WITNESS_ID, title, site, component=Component("witness"))


def _is_for_validation(volume: Volume) -> bool:
    return volume.purpose == "disk" and volume.size_gib == 1


def _size(volumes: Sequence[Volume]) -> str:
    if any(volume.size_gib is None for volume in volumes):
        return "Not sized"
    size_gib = sum(volume.size_gib or 0 for volume in volumes)
    return windows_size(size_gib)
