"""Sums up a plan's answers for each step: briefly for the list of steps, and in a full line."""

from collections import Counter
from typing import NamedTuple

from planner.analysis.capacity.usable_storage import usable_storage_gib
from planner.core.formatting import (
    TIMES,
    choice,
    gbps,
    gib,
    join_names,
    percent,
    pluralize,
    storage_size,
)
from planner.core.grouping import common
from planner.core.labels import SHORT_VERSIONS, version_name
from planner.core.plan import Plan
from planner.designer.nic_cards import has_like_nics
from planner.schema import Node
from planner.web.wizard.certification import models_of

NOT_SET = "Not set"
MAX_SIZES = 2  # of node, in one line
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
    brief = _join(SHORT_VERSIONS[plan.windows_server], plan.environment)
    return Summary(brief, _join(plan.client.name, version, plan.environment))


def workload(plan: Plan) -> Summary:
    if not plan.vms:
        return Summary("No VMs", "No VMs yet", is_open=True)
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in plan.vms)
    vms = pluralize(sum(vm.count for vm in plan.vms), "VM")
    brief = _join(vms, memory_gib and gib(round(memory_gib)))
    per_year, total = plan.capacity.growth_percent_per_year, plan.capacity.growth_percent
    is_rate = per_year and per_year == round(per_year, 1)  # and not worked out from the total
    growth = (
        f"{percent(per_year)} growth per year"
        if is_rate or not total
        else f"{percent(total)} growth"
    )
    return Summary(brief, _join(brief, growth if total or per_year else "no growth"))


def nodes(plan: Plan) -> Summary:
    count = pluralize(len(plan.nodes), "node") if plan.nodes else NOT_SET
    if not (plan.nodes and all(node.memory_gib and node.processor.cores for node in plan.nodes)):
        return Summary(count, count)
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
    shared = [volume for volume in plan.storage.volumes if volume.purpose == "csv"]
    usable_gib = usable_storage_gib(plan)
    size_gib = usable_gib or sum(volume.size_gib or 0 for volume in shared)
    name, size = choice(plan.storage.type, "Storage.type"), size_gib and storage_size(size_gib)
    brief = _join(SHORT_NAMES.get(plan.storage.type, name), size)
    measure = " usable" if usable_gib else " allocated" * bool(size_gib)
    volumes = shared and pluralize(len(shared), "share" if plan.storage.type == "smb" else "CSV")
    kind = plan.quorum.witness.type
    witness = "no" if kind == "none" else kind and choice(kind, "Witness.type").lower()
    return Summary(
        brief, _join(_join(name, size) + measure, volumes, witness and f"{witness} witness")
    )


def networking(plan: Plan) -> Summary:
    speeds = Counter(nic.speed_gbps for node in plan.nodes[:1] for nic in node.nics)
    ports = " + ".join(
        f"{count} {TIMES} {gbps(speed)}" if speed else pluralize(count, "port")
        for speed, count in speeds.items()
    )
    count = sum(switch.kind != "fibre_channel" for switch in plan.switches)
    switches = count and pluralize(count, "switch")
    networks = plan.networks and pluralize(len(plan.networks), "network")
    if not has_like_nics(plan):
        return Summary("Different NICs", _join("Different NICs", switches, networks))
    brief = _join(pluralize(speeds.total(), "port"), switches) if len(speeds) > 1 else ports
    return Summary(brief or NOT_SET, _join(ports or NOT_SET, switches, networks))


def addresses(plan: Plan) -> Summary:
    subnets = [network.subnet for network in plan.networks_for("management") if network.subnet]
    line = _join(plan.cluster.name, plan.directory.domain, join_names(subnets))
    return Summary(_join(*subnets) or NOT_SET, line or NOT_SET, is_open=not subnets)


def certification(plan: Plan) -> Summary:
    counts = Counter(model.status or "mixed" for model in models_of(plan))
    total, certified = counts.total(), counts["certified"]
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
