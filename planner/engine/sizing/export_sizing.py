"""Sizes servers for the VMs of an export, for the command line, the API and other programs."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, Literal

from planner.engine import plan_json
from planner.engine.core.faults import ArgumentError, InputError, check_choice
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.importers.import_report import ImportReport
from planner.engine.importers.server_list import ServerOffer, read_servers
from planner.engine.importers.vms.files import read_inventory
from planner.engine.importers.vms.inventory import Inventory
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.not_checked import not_checked
from planner.engine.importers.vms.selection import RUNNING, ImportChoices
from planner.engine.schema import CapacityPolicy, Drive, Storage
from planner.engine.sizing.counted_vms import CountedVms, count_vms
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.measured_use import BASES, Basis, MeasuredUse, measured_uses
from planner.engine.sizing.prices import LICENSE_PRICES, STANDARD
from planner.engine.sizing.server_choice import ServerChoice, ServerComparison, compare_servers
from planner.engine.sizing.vms import is_sized
from planner.engine.sizing.volumes import drives_for, volume_gib

SizedStorage = Literal["san", "s2d"]
STORAGE_TYPES: dict[SizedStorage, Literal["fibre_channel", "storage_spaces_direct"]] = {
    "san": "fibre_channel",
    "s2d": "storage_spaces_direct",
}


class ForeignPricesError(InputError):
    """Raised when the servers' ``currency`` differs from that of the built-in license prices."""

    def __init__(self, currency: str) -> None:
        self.currency = currency
        super().__init__(
            f"server prices are in {currency}, but license prices are in {STANDARD.currency}"
        )


class NotMeasuredError(InputError):
    """Raised when the export has no usage measurements for the chosen sizing basis."""


@dataclass(frozen=True, kw_only=True)
class ExportSizing:
    """Sizes servers for the VMs in an export.

    ``policy`` holds the vCPU-to-core ratio for sizing by allocated vCPUs.
    """

    inventory: Inventory
    servers: Sequence[ServerOffer]
    prices: LicensePrices
    policy: CapacityPolicy
    include_off: bool = False
    basis: Basis = "allocated"
    storage: SizedStorage = "san"

    @cached_property
    def counted(self) -> CountedVms:
        return count_vms(self.inventory, include_off=self.include_off)

    @cached_property
    def uses(self) -> tuple[MeasuredUse, ...]:
        """Return the VMs' measured usage for each sizing basis that the export has data for."""
        return measured_uses(self.counted.vms, self.policy.vcpus_per_core_limit or 1)

    @property
    def use(self) -> MeasuredUse | None:
        """Return the measured usage for the chosen basis, or None when sizing by allocation.

        Raise ``NotMeasuredError`` if the export has no such measurements.
        """
        if self.basis == "allocated":
            return None
        for use in self.uses:
            if use.basis == self.basis:
                return use
        measures = and_list(use.basis for use in self.uses) or "no"
        notes = self.inventory.utilization_notes
        first_note = f". {notes[0]}" if notes else ""
        raise NotMeasuredError(
            f"cannot size by {self.basis} because no VM has that measurement (the file contains "
            f"{measures} utilization data){first_note}"
        )

    @cached_property
    def by_size(self) -> Plan:
        """Return a minimal plan, without nodes, for sizing servers by allocated vCPUs.

        It holds the storage type and the capacity policy, and uses Windows Server 2025.
        """
        return Plan(
            title="Servers",
            environment="production",
            windows_server="2025",
            storage=Storage(type=STORAGE_TYPES[self.storage]),
            capacity=self.policy,
        )

    @cached_property
    def plan(self) -> Plan:
        """Return the plan, without nodes, that the servers are sized for.

        Its vCPU-to-core ratio comes from the chosen sizing basis: allocated vCPUs or measured
        usage.
        """
        if self.use is None:
            return self.by_size
        policy = replace(self.policy, vcpus_per_core_limit=self.use.vcpus_per_core)
        return replace(self.by_size, capacity=policy)

    @cached_property
    def comparison(self) -> ServerComparison:
        return self._compare_servers(self.plan)

    @cached_property
    def allocated(self) -> ServerComparison:
        """Return the server comparison based on allocated vCPUs instead of measured usage.

        It serves as a baseline.
        """
        return self._compare_servers(self.by_size) if self.use else self.comparison

    def _compare_servers(self, plan: Plan) -> ServerComparison:
        return compare_servers(plan, self.counted.work, self.servers, self.prices)

    @property
    def disk_gib(self) -> float:
        return sum(vm.count * vm.disk_gib for vm in self.counted.vms)

    @property
    def volumes_gib(self) -> float:
        """Return the volume capacity for disks and saved states, with growth and free space."""
        state_gib = self.counted.work.memory_gib if self.disk_gib else 0
        return volume_gib(self.disk_gib, state_gib, self.policy)

    @cached_property
    def _with_vms(self) -> Plan:
        choices = ImportChoices(power=None if self.include_off else RUNNING, one_disk=True)
        merged = merge_inventory(self.plan, self.inventory, choices).plan
        return replace(merged, vms=tuple(filter(is_sized, merged.vms)))

    def drives(self, choice: ServerChoice) -> Drive | None:
        """Return each node's drives for Storage Spaces Direct, or None for a SAN."""
        if self.storage == "san" or not self.disk_gib:
            return None
        return drives_for(self._with_vms, choice.nodes)


def size_export(
    export: bytes,
    servers: bytes,
    *,
    growth: float = 20,
    failures: int = 1,
    vcpus_per_core: float = 4,
    include_off: bool = False,
    license_prices: LicensePrices | None = None,
    basis: Basis = "allocated",
    storage: SizedStorage = "san",
) -> dict[str, Any]:
    """Choose the cheapest servers that can restart all VMs of an export after node failures.

    ``servers`` is a .csv file with the columns Name, Cores, Memory GB and Price. Raise
    ``ValueError`` if a file cannot be read or contains nothing to size.
    """
    check_choice("basis", basis, BASES)
    check_choice("storage", storage, STORAGE_TYPES)
    for name, value in (("growth", growth), ("failures", failures)):
        if value < 0:
            raise ArgumentError(name, f"must be 0 or greater, but is {value}")
    if vcpus_per_core <= 0:
        raise ArgumentError("vcpus_per_core", "must be a number greater than 0, such as 4")
    inventory = read_inventory(export)
    counted_vms = count_vms(inventory, include_off=include_off)
    if not counted_vms.work.vms:
        raise InputError(nothing_counts(counted_vms))
    offers, report = read_servers(servers)
    sizing = ExportSizing(
        inventory=inventory,
        servers=offers,
        prices=license_prices or default_license_prices(offers),
        policy=CapacityPolicy(
            node_failures_to_tolerate=failures,
            vcpus_per_core_limit=vcpus_per_core,
            growth_percent=growth,
        ),
        include_off=include_off,
        basis=basis,
        storage=storage,
    )
    return result_json(sizing, report)


def default_license_prices(servers: tuple[ServerOffer, ...]) -> LicensePrices:
    """Return the built-in license prices, or raise ``ForeignPricesError`` for another currency."""
    currency = next((server.currency for server in servers if server.currency), STANDARD.currency)
    if currency != STANDARD.currency:
        raise ForeignPricesError(currency)
    return LICENSE_PRICES


def nothing_counts(counted: CountedVms) -> str:
    """Return an error message that explains why every VM in an export was excluded."""
    reasons = Counter(left_out_vm.why for left_out_vm in counted.left_out)
    main_reasons = and_list(f"{why} ({count:,})" for why, count in reasons.most_common(3))
    return f"cannot size servers because all VMs were excluded: {main_reasons}"


def result_json(sizing: ExportSizing, price_list: ImportReport) -> dict[str, Any]:
    """Return the sizing result in the form that ``clusterwright size --format json`` prints."""
    counted_vms, comparison = sizing.counted, sizing.comparison
    result: dict[str, Any] = {
        "choices": [_choice_json(sizing, choice) for choice in comparison.choices],
        "others": [{"server": other.server.name, "why": other.why} for other in comparison.others],
        "counted": {
            "vms": counted_vms.work.vms,
            "vcpus": counted_vms.work.vcpus,
            "memory_gib": _json_number(counted_vms.work.memory_gib),
            "windows_guests": counted_vms.windows_guests,
        },
        "left_out": [
            {"row": vm.row, "name": vm.name, "why": vm.why} for vm in counted_vms.left_out
        ],
        "notes": [str(remark) for remark in price_list.remarks],
        "inventory": plan_json.document(sizing.inventory.report),
        "price_list": plan_json.document(price_list),
        "volumes": {
            "disk_gib": _json_number(sizing.disk_gib),
            "needed_gib": _json_number(sizing.volumes_gib),
        },
        "not_checked": [
            {"what": check.what, "needs": check.needs} for check in not_checked(sizing.inventory)
        ],
    }
    if sizing.uses:
        result["use"] = {
            "basis": sizing.basis,
            "measured": sizing.inventory.measured,
            "measures": [
                {
                    "basis": use.basis,
                    "vms": use.measured,
                    "vcpus_per_core": use.vcpus_per_core,
                    "memory_gib": _json_number(use.memory_gib),
                }
                for use in sizing.uses
            ],
        }
        if sizing.use:
            allocated = sizing.allocated.choices
            result["use"]["allocated"] = [_choice_json(sizing, choice) for choice in allocated]
    return result


def _choice_json(sizing: ExportSizing, choice: ServerChoice) -> dict[str, Any]:
    drive = sizing.drives(choice)
    drives = {"drives": {"count": drive.count, "size_gib": drive.size_gib}} if drive else {}
    return {
        "server": choice.server.name,
        "nodes": choice.nodes,
        "limited_by": choice.limited_by,
        "servers_cost": choice.servers_cost,
        "licences_cost": choice.licenses_cost,
        "total": choice.total,
        **drives,
    }


def _json_number(value: float) -> float:
    """Round a number to three decimals, and return an int if it has no fraction."""
    value = round(value, 3)
    return int(value) if value == int(value) else value
