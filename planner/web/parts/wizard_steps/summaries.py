"""Sums up a plan's answers for each step: briefly for the list of steps, and in a full line."""

from collections import Counter
from typing import NamedTuple

from planner.engine.analysis.capacity.usable_storage import usable_storage_gib
from planner.engine.change_plan.build_obstacle import is_refused
from planner.engine.core.grouping import common
from planner.engine.core.hardware.rooms import mirror_array, rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import (
    TIMES,
    choice,
    gbps,
    gib,
    join_names,
    percent,
    pluralize,
    storage_size,
)
from planner.engine.core.text.labels import SHORT_VERSIONS, version_name
from planner.engine.core.workload.vm_origins import has_only_physical
from planner.engine.core.workload.vms import total_load
from planner.engine.designer.networks.nic_cards import has_like_nics
from planner.engine.schema import Node
from planner.engine.vm_moves.choices import chosen_method, source_platform
from planner.engine.vm_moves.methods import METHODS
from planner.web.parts.wizard_steps.hardware_models import models_of

NOT_SET = "Not set"
MAX_SIZES = 2  # of node, in one line
SOURCES = {"vmware": "From VMware", "hyper_v": "From Hyper-V", "other": "From other hosts"}
SHORT_NAMES = {"storage_spaces_direct": "S2D", "fibre_channel": "FC", "sas": "SAS", "smb": "SMB"}


class Summary(NamedTuple):
    """``is_open`` means that the step still needs an answer."""

    brief: str
    line: str
    is_open: bool = False


def _join(*parts: object) -> str:
    return ", ".join(str(part) for part in parts if part)


def project(plan: Plan) -> Summary:
    version = version_name(plan.windows_server)
    state = "running" if plan.is_existing else plan.environment
    brief = _join(SHORT_VERSIONS[plan.windows_server], state)
    rooms = "two server rooms" if rooms_of(plan) else ""
    return Summary(brief, _join(plan.client.name, version, plan.environment, rooms))


def workload(plan: Plan) -> Summary:
    if not plan.vms:
        return Summary("No VMs", "No VMs yet", is_open=True)
    load = total_load(plan)
    brief = pluralize(load.vms, "VM")
    if load.memory_gib:
        brief = _join(brief, gib(round(load.memory_gib)))
    return Summary(brief, _join(brief, _growth(plan)))


def _growth(plan: Plan) -> str:
    per_year = plan.capacity.growth_percent_per_year
    total = plan.capacity.growth_percent
    if not per_year and not total:
        return "no growth"
    # A rate with more decimals was derived from the total.
    is_round_rate = per_year and per_year == round(per_year, 1)
    if is_round_rate or not total:
        return f"{percent(per_year)} growth per year"
    return f"{percent(total)} growth"


def nodes(plan: Plan) -> Summary:
    count = pluralize(len(plan.nodes), "node") if plan.nodes else NOT_SET
    if not (plan.nodes and all(node.memory_gib and node.processor.cores for node in plan.nodes)):
        return Summary(count, count, is_open=not plan.nodes)
    memory_gib = common(node.memory_gib for node in plan.nodes)
    brief = f"{len(plan.nodes)} {TIMES} {gib(memory_gib)}" if memory_gib else f"{count}, mixed"
    sizes = Counter(map(_size, plan.nodes))
    if len(sizes) == 1:
        return Summary(brief, f"{count}, each with {_size(plan.nodes[0])}")
    if len(sizes) > MAX_SIZES:
        return Summary(brief, f"{count} of different sizes")
    return Summary(
        brief,
        _join(*(f"{pluralize(number, 'node')} with {size}" for size, number in sizes.items())),
    )


def _size(node: Node) -> str:
    vendor = node.processor.vendor
    kind = f"{choice(vendor, 'Processor.vendor')} " if vendor else ""
    return f"{node.processor.cores} {kind}cores and {gib(node.memory_gib)}"


def storage(plan: Plan) -> Summary:
    if plan.storage.type is None:
        return Summary(NOT_SET, NOT_SET, is_open=True)
    type_name = choice(plan.storage.type, "Storage.type")
    brief = SHORT_NAMES.get(plan.storage.type, type_name)
    details = [type_name, "two mirrored arrays" if mirror_array(plan) else ""]

    volumes = [volume for volume in plan.storage.volumes if volume.purpose == "csv"]
    if any(volume.name in guessed_volumes(plan) for volume in volumes):
        volumes = []
    usable_gib = usable_storage_gib(plan)
    allocated_gib = sum(volume.size_gib or 0 for volume in volumes)
    if usable_gib or allocated_gib:
        size = storage_size(usable_gib or allocated_gib)
        brief = _join(brief, size)
        details.append(f"{size} usable" if usable_gib else f"{size} allocated")
    if volumes:
        details.append(pluralize(len(volumes), "share" if plan.storage.type == "smb" else "CSV"))

    witness = plan.quorum.witness.type
    if witness == "none":
        details.append("no witness")
    elif witness:
        details.append(f"{choice(witness, 'Witness.type').lower()} witness")
    return Summary(brief, _join(*details))


def networking(plan: Plan) -> Summary:
    switch_count = sum(switch.kind != "fibre_channel" for switch in plan.switches)
    switches = pluralize(switch_count, "switch") if switch_count else ""
    networks = pluralize(len(plan.networks), "network") if plan.networks else ""
    if not has_like_nics(plan):
        return Summary("Different NICs", _join("Different NICs", switches, networks))
    nics = plan.nodes[0].nics if plan.nodes else ()
    port_counts = [
        f"{count} {TIMES} {gbps(speed)}" if speed else pluralize(count, "port")
        for speed, count in Counter(nic.speed_gbps for nic in nics).items()
    ]
    ports = " + ".join(port_counts) or NOT_SET
    brief = _join(pluralize(len(nics), "port"), switches) if len(port_counts) > 1 else ports
    return Summary(brief, _join(ports, switches, networks), is_open=not nics)


def addresses(plan: Plan) -> Summary:
    subnets = [network.subnet for network in plan.networks_for("management") if network.subnet]
    line = _join(plan.cluster.name, plan.directory.domain, join_names(subnets))
    return Summary(_join(*subnets) or NOT_SET, line or NOT_SET, is_open=not subnets)


def certification(plan: Plan) -> Summary:
    counts = Counter(model.status or "mixed" for model in models_of(plan))
    total = counts.total()
    certified = counts["certified"]
    if counts["unknown"] == total:
        return Summary("Not checked", "Not checked yet", is_open=True)
    brief = f"{certified} of {total} certified"
    if certified == total:
        return Summary(brief, f"All {total} models certified" if total > 1 else "Certified")
    labels = {"not_certified": "not certified", "unknown": "not checked", "mixed": "mixed"}
    other_counts = (
        f"{counts[status]} {label}" for status, label in labels.items() if counts[status]
    )
    line = _join(f"{certified} of {pluralize(total, 'model')} certified", *other_counts)
    return Summary(brief, line, is_open=True)


def migration(plan: Plan) -> Summary:
    """Sum up a migration without planning its tasks, which is too slow for a live check."""
    if is_refused(plan):
        return Summary("Not possible", "Not possible as planned", is_open=True)
    source = "From physical servers" if has_only_physical(plan) else SOURCES[source_platform(plan)]
    kept_count = len(kept_hosts(plan))
    kept = pluralize(kept_count, "kept host") if kept_count else ""
    return Summary(source, _join(source, METHODS[chosen_method(plan)].title, kept))
