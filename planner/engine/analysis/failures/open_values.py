"""Lists the values that are not set but can decide the result of a failure.

The simulation assumes the worst for each of them. Each also has a most favorable value, so that the
best case can be simulated too. If the two cases differ, the result is unknown.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from planner.engine.analysis.failures.components import powered_components
from planner.engine.analysis.failures.failed_components import WITNESS, Device, FailedComponents
from planner.engine.analysis.failures.phrases import is_cut_short, names_in_plan, names_text
from planner.engine.analysis.failures.replicas import may_fail_over
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.guessed_hardware import has_guessed_feeds
from planner.engine.core.running.unread_nodes import nodes_with_unknown_drives
from planner.engine.core.text.formatting import and_list
from planner.engine.schema import Volume

DEVICE_LISTS = {"nodes": ("nodes",), "switches": ("switches",), "arrays": ("storage", "arrays")}
DEVICE_FIELDS = {
    "power_feeds": "power feeds",
    "rack": "rack",
    "site": "site",
    "ports": "nodes that run the controllers",
    "controllers": "controllers",
}


@dataclass(frozen=True, slots=True)
class OpenValue:
    """Fields that are not set. ``words`` completes the phrase "The plan does not specify".

    ``fill`` returns the plan with the most favorable value. It is None for the location, power and
    cabling of devices, which ``failed_components`` can be asked to treat favorably. Those values
    name their ``field`` and ``devices`` instead.
    """

    places: tuple[PlanField, ...]
    words: str
    fill: Callable[[Plan], Plan] | None = None
    field: str = ""
    devices: str = ""

    @property
    def is_device_value(self) -> bool:
        return self.fill is None


def open_device_values(plan: Plan, broken: FailedComponents) -> Iterator[OpenValue]:
    """Yield the unset values that made the simulation count a device or port as failed."""
    for field, label in DEVICE_FIELDS.items():
        devices = sorted(device for device, open_field in broken.guessed if open_field == field)
        if devices:
            words = f"actual {label}" if _is_assumed(plan, field) else label
            yield _device_value(plan, devices, field, words)
    if nodes := sorted({("nodes", name) for name, _ in broken.loose}):
        yield _device_value(plan, nodes, "nics", "switch connections")


def _is_assumed(plan: Plan, field: str) -> bool:
    """Return whether the plan has values for an open field, but only as a guess."""
    if field == "power_feeds":
        return any(has_guessed_feeds(plan, component) for component in powered_components(plan))
    return field == "controllers"


def _device_value(plan: Plan, devices: list[Device], field: str, words: str) -> OpenValue:
    places = tuple(_plan_field(plan, device, field) for device in devices)
    names = _device_names(plan, devices)
    return OpenValue(places, f"the {words} of {names}", field=field, devices=names)


def _plan_field(plan: Plan, device: Device, field: str) -> PlanField:
    if device == WITNESS:
        return "quorum", f"witness/{field}"
    kind, _ = device
    subject = path(*DEVICE_LISTS[kind], names_in_plan(plan)[device])
    if field == "controllers":  # they are entered on the array's ports
        return subject, "ports"
    return subject, field


def _device_names(plan: Plan, devices: list[Device]) -> str:
    """Name the devices. A long list becomes "all nodes and both switches" if that is true."""
    name_by_device = names_in_plan(plan)
    names = [name_by_device[device] for device in devices]
    text = names_text(names)
    if not is_cut_short(names):
        return text
    phrases = []
    count_in_plan = Counter(kind for kind, _ in name_by_device)
    for kind, members in by_key(devices).items():
        if len(members) == 1:
            phrases.append(name_by_device[kind, members[0]])
        elif len(members) == count_in_plan[kind]:
            phrases.append(f"{'both' if len(members) == 2 else 'all'} {kind}")
        else:
            return text
    return and_list(phrases)


@once_per_plan
def open_settings(plan: Plan) -> tuple[OpenValue, ...]:
    """Return the unset settings of the storage and the quorum that can decide a result."""
    return tuple(_open_settings(plan))


def _open_settings(plan: Plan) -> Iterator[OpenValue]:
    if plan.storage.mpio.enabled is None and plan.storage.arrays:
        yield OpenValue((("storage", "mpio/enabled"),), "whether MPIO is installed", _with_mpio)
    if plan.quorum.witness.type is None:
        yield OpenValue((("quorum", "witness/type"),), "the quorum witness", _with_witness)
    if arrays := [array.name for array in plan.storage.arrays if may_fail_over(plan, array)]:
        yield OpenValue(
            tuple((path("storage", "arrays", name), "automatic_failover") for name in arrays),
            f"whether failover is automatic for {names_text(arrays)}",
            with_automatic_failover,
        )
    volumes = [volume.name for volume in plan.storage.volumes if _lacks_resiliency(plan, volume)]
    if volumes:
        yield OpenValue(
            tuple((path("storage", "volumes", name), "resiliency") for name in volumes),
            f"the resiliency of {names_text(volumes)}",
            _with_best_resiliency,
        )
    if nodes := nodes_with_unknown_drives(plan):
        yield OpenValue(
            tuple((path("nodes", name), "drives") for name in nodes),
            f"the drives in {names_text(nodes)}",
            _with_uncounted_drives,
        )
    shares = [
        share.name for share in plan.volumes_on("smb") if share.continuously_available is None
    ]
    if shares:
        yield OpenValue(
            tuple((path("storage", "volumes", name), "continuously_available") for name in shares),
            f"whether continuous availability is enabled for {names_text(shares)}",
            _with_continuous_availability,
        )


def _lacks_resiliency(plan: Plan, volume: Volume) -> bool:
    in_pool = volume.array is None and plan.storage_of(volume) == "storage_spaces_direct"
    return in_pool and volume.resiliency is None


def _with_uncounted_drives(plan: Plan) -> Plan:
    """Give the nodes without drives an open number of them, so that no node outvotes another."""
    example_drives = next(node.drives for node in plan.nodes if node.drives)
    drives = tuple(replace(drive, count=None) for drive in example_drives)
    return replace(
        plan, nodes=tuple(replace(node, drives=node.drives or drives) for node in plan.nodes)
    )


def _with_mpio(plan: Plan) -> Plan:
    mpio = replace(plan.storage.mpio, enabled=True)
    return replace(plan, storage=replace(plan.storage, mpio=mpio))


def _with_witness(plan: Plan) -> Plan:
    witness = replace(plan.quorum.witness, type="cloud", site=None, on_cluster=False)
    return replace(plan, quorum=replace(plan.quorum, witness=witness))


def with_automatic_failover(plan: Plan) -> Plan:
    """Return the plan with automatic failover on each array whose failover mode is open."""
    arrays = tuple(
        replace(array, automatic_failover=True) if may_fail_over(plan, array) else array
        for array in plan.storage.arrays
    )
    return replace(plan, storage=replace(plan.storage, arrays=arrays))


def _with_best_resiliency(plan: Plan) -> Plan:
    def improve(volume: Volume) -> Volume:
        if len(plan.nodes) != 2:
            return replace(volume, resiliency="three_way_mirror")
        if at_least(plan.oldest_version, "2019"):
            return replace(volume, resiliency="nested_two_way_mirror")
        return volume

    volumes = tuple(
        improve(volume) if _lacks_resiliency(plan, volume) else volume
        for volume in plan.storage.volumes
    )
    return replace(plan, storage=replace(plan.storage, volumes=volumes))


def _with_continuous_availability(plan: Plan) -> Plan:
    volumes = []
    for volume in plan.storage.volumes:
        if volume.continuously_available is None:
            volume = replace(volume, continuously_available=True)
        volumes.append(volume)
    return replace(plan, storage=replace(plan.storage, volumes=tuple(volumes)))
