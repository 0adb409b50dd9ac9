"""Converts rows of the RVTools vInfo sheet into VMs with their disks and NICs."""

import re
from collections.abc import Mapping, Sequence
from typing import Any, Protocol

from planner.engine.core.text.formatting import pluralize
from planner.engine.importers.columns import Row, bool_at, int_at, text_at, texts_of
from planner.engine.importers.left_out import (
    IS_NAMELESS,
    IS_ONLY_A_NAME,
    has_only_a_name,
    reason_left_out,
)
from planner.engine.importers.vms import platform_values
from planner.engine.importers.vms.list_choices import read_choice, read_power, unknown_choice
from planner.engine.importers.vms.rvtools_traits import TraitReader, is_shared, is_unreachable

Document = dict[str, Any]
ColumnIndexes = dict[str, int | None]  # the column index of each field, or None if it is missing

PRIORITIES = {
    "highest": "high",
    "high": "high",
    "medium": "medium",
    "low": "low",
    "lowest": "low",
    "disabled": "no_auto_start",
    "clusterrestartpriority": None,  # the cluster's default applies
    "0": None,  # how some exports write an unset value
}
NETWORKS = tuple(f"network_{number}" for number in range(1, 9))
IS_SECONDARY = "Fault Tolerance secondary VM (a copy of the primary VM)"
PRIMARY_FT_ROLES = frozenset({"", "0", "1", "primary"})
ANTI_AFFINITY = re.compile(r"\banti", re.IGNORECASE)
USUAL_FOLDERS = ("vm", "discovered virtual machine")
DATASTORE = re.compile(r"\[([^\]]+)\]")


class PartSheet(Protocol):
    """An RVTools sheet other than vInfo whose rows belong to individual VMs."""

    indexes: ColumnIndexes

    def rows_of_vm(self, row: Row, name: str) -> Sequence[Row] | None:
        """Return this sheet's rows that belong to the VM called ``name`` in the vInfo ``row``.

        Return None if the rows can only be matched by name and several VMs have this name.
        """

    def borrowed_count(self, row: Row) -> int:
        """Return how many of a VM's rows were left out, because they are another VM's disks."""


class VmRows:
    """Converts vInfo rows into VMs.

    ``rules`` collects the affinity rules found so far, mapping each name to whether it is an
    anti-affinity rule.
    """

    def __init__(
        self,
        *,
        headers: Row,
        indexes: ColumnIndexes,
        disks: PartSheet | None,
        nics: PartSheet | None,
        partitions: PartSheet | None,
        vlans: Mapping[str, int | None],
        traits: TraitReader,
    ) -> None:
        self.headers = headers
        self.indexes = indexes
        self.disks = disks
        self.nics = nics
        self.partitions = partitions
        self.vlans = vlans
        self.traits = traits
        self.rules: dict[str, bool | None] = {}

    def machine(self, row_number: int, row: Row) -> Document | None:
        """Return a dict of the values of the VM in a vInfo row, or None if the row has no VM."""
        indexes = self.indexes
        remarks: list[str] = []
        name = text_at(row, indexes["name"])
        if not name:
            if not any(texts_of(row)):
                return None
            return {
                "row": row_number,
                "name": f"Row {row_number}",
                "power": "",
                "left_out": reason_left_out(row, self.headers, indexes["name"]) or IS_NAMELESS,
            }
        guest_os = text_at(row, indexes["running_os"]) or text_at(row, indexes["configured_os"])
        connection = text_at(row, indexes["connection"]).casefold()
        if is_unreachable(connection):
            remarks.append(
                f"Some values may be missing because the VM's connection state is “{connection}”"
            )
        identity = text_at(row, indexes["id"])
        vm = {
            "row": row_number,
            "name": name,
            "key": f"{text_at(row, indexes['center'])}/{identity}" if identity else "",
            "cluster": text_at(row, indexes["cluster"]),
            "host": text_at(row, indexes["host"]),
            "site": text_at(row, indexes["site"]),
            "power": read_power(text_at(row, indexes["power"]), remarks),
            "template": self._is_set(row, "template", remarks),
            "placeholder": self._is_set(row, "placeholder", remarks),
            "vcpus": _number(row, indexes["vcpus"], "vCPUs", remarks) or None,
            "memory_gib": platform_values.memory_gib(
                _number(row, indexes["memory"], "Memory", remarks), remarks
            ),
            "generation": platform_values.generation(text_at(row, indexes["firmware"]), guest_os),
            "priority": self._priority(row, remarks),
            "guest_os": guest_os,
            "rules": self._rules(row),
            **self._disks(row, name, remarks),
            "nics": self._nics(row, name, remarks),
            "remarks": remarks,
            "unread_sizes": [
                text
                for index in (indexes["vcpus"], indexes["memory"])
                if int_at(row, index) is None and (text := text_at(row, index))
            ],
            "left_out": self._skip_reason(row),
            "used_gib": self._used_gib(row),
            "traits": [
                *self.traits.detect(row, name),
                *platform_values.boot_traits(text_at(row, indexes["firmware"]), guest_os),
            ],
            "group": self._group(row),
        }
        remarks += platform_values.guest_size_remarks(vm, self._guest_mib(row, name))
        return vm

    def _guest_mib(self, row: Row, name: str) -> int:
        if self.partitions is None:
            return 0
        indexes = self.partitions.indexes
        sizes = {
            text_at(partition, indexes["name"]) or position: int_at(partition, indexes["size"]) or 0
            for position, partition in enumerate(self.partitions.rows_of_vm(row, name) or ())
        }
        return sum(sizes.values())

    def _is_set(self, row: Row, key: str, remarks: list[str]) -> bool:
        text = text_at(row, self.indexes[key])
        is_set = read_choice("template", text)
        if text and is_set is None:
            remarks.append(unknown_choice(text_at(self.headers, self.indexes[key]), text))
        return bool(is_set)

    def _priority(self, row: Row, remarks: list[str]) -> str | None:
        text = text_at(row, self.indexes["priority"])
        if text and text.casefold() not in PRIORITIES:
            remarks.append(unknown_choice(text_at(self.headers, self.indexes["priority"]), text))
        return PRIORITIES.get(text.casefold())

    def _skip_reason(self, row: Row) -> str:
        is_copy = text_at(row, self.indexes["ft_role"]).casefold() not in PRIMARY_FT_ROLES
        if has_only_a_name(row):
            return IS_ONLY_A_NAME
        if reason := reason_left_out(row, self.headers, self.indexes["name"]):
            return reason
        return IS_SECONDARY if is_copy else ""

    def _used_gib(self, row: Row) -> float | None:
        """Exclude a running VM's swap file, which is at most as large as its memory."""
        if self.disks and self.disks.borrowed_count(row):  # Its figure includes those disks.
            return None
        size = int_at(row, self.indexes["used"])
        running = read_power(text_at(row, self.indexes["power"]), []) == "on"
        swap = int_at(row, self.indexes["memory"]) if running else None
        if size and swap and swap < size:
            size -= swap
        return None if size is None else round(size / platform_values.MIB_PER_GIB, 1)

    def _group(self, row: Row) -> str:
        """Return the name of the application that a VM belongs to.

        It is taken from the VM's application attribute or tag, or else its vApp, or else its
        folder.
        """
        folder = text_at(row, self.indexes["folder"]).rpartition("/")[2]
        custom_folder = "" if folder.casefold() in USUAL_FOLDERS else folder
        names = (text_at(row, self.indexes[field]) for field in ("application", "v_app"))
        return next(filter(None, names), custom_folder)

    def _rules(self, row: Row) -> list[str]:
        """Return the names of a VM's affinity rules, and add their types to ``rules``."""
        names = _split_commas(text_at(row, self.indexes["rule_names"]))
        kinds = _split_commas(text_at(row, self.indexes["rules"]))
        for index, name in enumerate(names):
            is_separating = None  # unknown, unless the two lists line up
            if len(kinds) == len(names):
                is_separating = bool(ANTI_AFFINITY.search(kinds[index]))
            self.rules.setdefault(name, is_separating)
        return names

    def _disks(self, row: Row, name: str, remarks: list[str]) -> Document:
        """Return a VM's disks from vDisk, or else what its total size in vInfo says about them."""
        disk_count = int_at(row, self.indexes["disks"])
        if self.disks is None:
            return self._disks_from_vinfo(row, disk_count, remarks)
        rows = self.disks.rows_of_vm(row, name)
        if borrowed := self.disks.borrowed_count(row):
            remarks.append(
                f"This seems to be a backup proxy, so {pluralize(borrowed, 'disk')} of other VMs "
                f"{'was' if borrowed == 1 else 'were'} skipped"
            )
            disk_count = disk_count and disk_count - borrowed
        expects_disks = disk_count is None or disk_count > 0
        if not rows and expects_disks:
            if rows is None:
                reason = "another VM has the same name"
            else:
                reason = "the vDisk sheet lists no disks for this VM"
            if vinfo_disks := self._disks_from_vinfo(row, disk_count, remarks):
                remarks.append(f"The disk size from the vInfo sheet was used because {reason}")
                return vinfo_disks
        if rows is None:
            remarks.append("Disks were not imported because another VM has the same name")
            return {}
        if disk_count is not None and disk_count != len(rows):
            disks = "disk" if disk_count == 1 else "disks"
            remarks.append(
                f"The vInfo sheet reports {disk_count} {disks}, but the vDisk sheet lists "
                f"{len(rows)}"
            )
        indexes = self.disks.indexes
        # A datastore's name is unique only within its datacenter.
        place = "/".join(text_at(row, self.indexes[field]) for field in ("center", "site"))
        all_disks = [
            _disk(indexes, position, disk_row, place, remarks)
            for position, disk_row in enumerate(rows, 1)
        ]
        return {"disks": _make_names_unique(all_disks)}

    def _disks_from_vinfo(self, row: Row, disk_count: int | None, remarks: list[str]) -> Document:
        """Return a dict of a VM's disk values, using only the total size in its vInfo row.

        ``disk_count`` is the VM's number of disks. If the row has no total disk size, its
        provisioned space is used.
        """
        size = int_at(row, self.indexes["disks_together"])
        if size is None:
            size = int_at(row, self.indexes["provisioned"])  # with any swap file
            return platform_values.disks_from_total(disk_count, size, [])
        return platform_values.disks_from_total(disk_count, size, remarks)

    def _nics(self, row: Row, name: str, remarks: list[str]) -> list[Document]:
        if self.nics is None:
            networks = (text_at(row, self.indexes[field]) for field in NETWORKS)
            numbered = enumerate(filter(None, networks), 1)
            return [
                self._nic(f"Network adapter {position}", network, remarks)
                for position, network in numbered
            ]
        rows = self.nics.rows_of_vm(row, name)
        if rows is None:
            remarks.append("NICs were not imported because another VM has the same name")
        indexes = self.nics.indexes
        nics = []
        for position, nic_row in enumerate(rows or (), 1):
            label = text_at(nic_row, indexes["name"]) or f"Network adapter {position}"
            if _is_disconnected(indexes, nic_row):
                remarks.append(f"{label} was skipped because it is not connected")
                continue
            nic = self._nic(label, text_at(nic_row, indexes["network"]), remarks)
            nic["address"] = platform_values.single_address(text_at(nic_row, indexes["address"]))
            nics.append(nic)
        return _make_names_unique(nics)

    def _nic(self, name: str, network: str, remarks: list[str]) -> Document:
        vlan = self.vlans.get(network.casefold())
        if vlan is None and network.casefold() in self.vlans:
            remarks.append(
                f"The VLAN for {name} was not set because {network} has more than one VLAN"
            )
        return {"name": name, "network": network, "vlan": vlan}


def _is_disconnected(indexes: ColumnIndexes, row: Row) -> bool:
    """Return whether a NIC is connected neither now nor at startup, as far as its row says."""
    flags = [bool_at(row, indexes["connected"]), bool_at(row, indexes["starts"])]
    stated_flags = [flag for flag in flags if flag is not None]
    return bool(stated_flags) and not any(stated_flags)


def _number(row: Row, index: int | None, name: str, remarks: list[str]) -> int | None:
    number = int_at(row, index)
    text = text_at(row, index)
    if text and number is None:
        remarks.append(f'The {name} value was not set: "{text}" is not a number')
    return number


def _disk(
    indexes: ColumnIndexes, position: int, row: Row, place: str, remarks: list[str]
) -> Document:
    name = text_at(row, indexes["name"]) or f"Hard disk {position}"
    thin = bool_at(row, indexes["thin"])
    raw = bool_at(row, indexes["raw"])
    shared = any(is_shared(text_at(row, indexes[field]).casefold()) for field in ("sharing", "bus"))
    if shared:
        remarks.append(f"{name} is shared with other VMs. Plan to use a VHD Set for this disk")
    if raw:
        remarks.append(f"{name} is a pass-through LUN (RDM). Decide how you will migrate this disk")
    kind = None
    if not raw and thin is not None:
        kind = "dynamic" if thin else "fixed"
    path = text_at(row, indexes["path"])
    datastore_match = DATASTORE.match(path)
    return {
        "name": name,
        "size_gib": platform_values.disk_gib(int_at(row, indexes["size"]), name, remarks),
        "kind": kind,
        "raw": bool(raw),
        "datastore": datastore_match[1] if datastore_match else "",
        "shared": f"{place}/{path}" if shared and path else "",
    }


def _split_commas(text: str) -> list[str]:
    return [word.strip() for word in text.split(",") if word.strip()]


def _make_names_unique(parts: list[Document]) -> list[Document]:
    """Make the names of a VM's disks or NICs unique, since labels repeat in merged workbooks."""
    used_names: set[str] = set()
    for part in parts:
        name = part["name"]
        suffix = 2
        while part["name"].casefold() in used_names:
            part["name"] = f"{name} ({suffix})"
            suffix += 1
        used_names.add(part["name"].casefold())
    return parts
