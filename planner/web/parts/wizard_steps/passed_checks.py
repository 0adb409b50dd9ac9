"""Says what the rules have verified for each step. A sentence needs its rules to have passed."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.connections.storage_paths import certain_paths
from planner.engine.analysis.failures.connection_failures import (
    has_redundant_connections,
    has_redundant_heartbeat,
)
from planner.engine.analysis.failures.effects import FAILOVER, RANKS
from planner.engine.analysis.failures.matrix import single_rows
from planner.engine.analysis.placement.site_loss import worst_site_loss
from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.editing.assumptions import assumed_fields, is_assumed
from planner.engine.core.grouping import common
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    Topic,
    guessed_topics,
    has_guessed_layout,
    has_guessed_volumes,
)
from planner.engine.core.running.health import faults_preventing_drain
from planner.engine.core.text.formatting import and_list, choice, gib, percent, pluralize
from planner.engine.core.text.labels import lower_first, version_name
from planner.engine.diagrams.cluster.ports import node_ports
from planner.engine.rules import RULES, Report
from planner.web.parts.wizard_steps.hardware_models import HardwareModel, models_of

COMPONENT_NOUNS = {
    "node": "node",
    "nic": "NIC",
    "hba": "HBA",
    "card": "card",
    "switch": "switch",
    "controller": "controller",
}
BEFORE_ORDER = "You can print the plan now, but check the certification before you order."
NAME_RULES = (
    "identity.name-too-long",
    "identity.name-refused",
    "identity.name-unfit-for-dns",
    "identity.cluster-named-like-a-node",
)


def _passed(report: Report, *rules: str) -> bool:
    """Return whether at least one of these rules passed, and none has a finding.

    A module's name, such as "quorum", stands for all of its rules. An open question counts as a
    finding, because an empty value is never a pass.
    """
    rule_ids = {
        rule_id for rule_id in RULES if rule_id in rules or rule_id.partition(".")[0] in rules
    }
    if rule_ids.isdisjoint(report.passed):
        return False
    return not any(finding.rule.id in rule_ids for finding in report.all_findings)


def _is_known(plan: Plan, *topics: Topic) -> bool:
    """Return whether this hardware is either still to be bought, or was entered by the user."""
    return guessed_topics(plan).isdisjoint(topics)


def _is_guessed(plan: Plan, *patterns: str) -> bool:
    """Return whether any of these values of a running cluster is only assumed."""
    if not plan.is_existing:
        return False
    guessed = assumed_fields(plan).keys() & assumed_fields(plan.baseline or plan).keys()
    return not guessed.isdisjoint(patterns)


def _nodes_are(number: int) -> str:
    return "one node is" if number == 1 else f"{number} nodes are"


def of_project(report: Report) -> Iterator[str]:
    version = report.plan.windows_server
    if _passed(report, "lifecycle"):
        yield f"Microsoft supports {version_name(version)} until {SUPPORT[version].extended[:4]}."


def of_nodes(report: Report) -> Iterator[str]:
    plan = report.plan
    memory = memory_after_failures(report.judged)
    fits = _is_known(plan, "memory") and _passed(report, "capacity", "fitting")
    loss = worst_site_loss(report.judged) if rooms_of(plan) else None
    if loss:
        if fits and loss.fits:
            need, supply = round(loss.grown.memory_gib), gib(round(loss.available_gib))
            yield f"When one room is down, the VMs need {need:,} of {supply}, including growth."
    elif fits and memory.demand_gib and memory.supply_left_gib:
        down = memory.failures_to_tolerate
        when = f"{_nodes_are(down)} down" if down else "all nodes are running"
        need = round(memory.demand_gib)
        supply = gib(round(memory.supply_left_gib))
        yield f"When {when}, the VMs need {need:,} of {supply}, including growth."
    vendor = common(node.processor.vendor for node in plan.nodes)
    owned = (node.name for node in plan.nodes if node.owned)
    is_guess = any(is_assumed(plan, "nodes", name, "processor", "vendor") for name in owned)
    if vendor and not is_guess and _passed(report, "nodes.mixed-processor-makes"):
        yield f"All nodes use {choice(vendor, 'Processor.vendor')} processors."


def of_storage(report: Report) -> Iterator[str]:
    plan = report.plan
    volume_count = sum(volume.purpose == "csv" for volume in plan.storage.volumes)
    if volume_count and _all_disks_fit(report):
        noun = "file share" if plan.storage.type == "smb" else "Cluster Shared Volume"
        volumes = pluralize(volume_count, noun)
        verb = "holds" if volume_count == 1 else "hold"
        free = percent(report.judged.capacity.volume_free_percent)
        yield f"{volumes} {verb} all virtual disks, with at least {free} free."

    witness = plan.quorum.witness.type
    failures = plan.capacity.node_failures_to_tolerate
    keeps_quorum = _passed(report, "quorum", "voters", "witness", "witness_place")
    is_known = not _is_guessed(plan, "quorum/witness/type")
    if witness == "file_share" and _is_guessed(plan, "quorum/witness/on_cluster"):
        is_known = False
    if witness and is_known and 0 < failures < len(plan.nodes) and keeps_quorum:
        kind = "no" if witness == "none" else f"a {choice(witness, 'Witness.type').lower()}"
        yield f"With {kind} witness, the cluster keeps quorum when {_nodes_are(failures)} down."


def _all_disks_fit(report: Report) -> bool:
    plan = report.plan
    if not plan.vms or not _is_known(plan, "drives", "capacity"):
        return False
    if has_guessed_volumes(plan):
        return False
    for vm in plan.vms:
        if not vm.disks or not all(disk.size_gib for disk in vm.disks):
            return False
    capacity_rules = ("space", "pool", "storage.array-too-small", "storage.luns-beyond-array")
    return _passed(report, *capacity_rules, "disks.not-on-cluster-storage")


def of_networking(report: Report) -> Iterator[str]:
    plan = report.plan
    if not _is_known(plan, "cards") or has_guessed_layout(plan):
        return
    arrays = plan.arrays_of("iscsi")
    if arrays and plan.nodes and _is_known(plan, "switches") and _is_iscsi_dedicated(report):
        paths = min(
            len(certain_paths(plan, node, array)) for node in plan.nodes for array in arrays
        )
        if paths:
            yield f"iSCSI has dedicated NICs, with {pluralize(paths, 'path')} to the array."
    if _is_known(plan, "hbas", "switches") and _is_redundant(report):
        yield "No single cable, port or switch can cut off a node."
    elif _has_second_heartbeat(report):
        yield "The heartbeat can use more than one network."


def _is_iscsi_dedicated(report: Report) -> bool:
    ports = (port for node in report.plan.nodes for port in node_ports(report.plan, node, None))
    sharing = ("traffic.iscsi-with-heartbeat", "traffic.iscsi-with-other-traffic")
    if not _passed(report, *sharing, "network.no-iscsi-network", "reach.no-link-to-array"):
        return False
    return all(port.traffic == {"iscsi"} for port in ports if "iscsi" in port.traffic)


def _is_redundant(report: Report) -> bool:
    """Return whether all traffic can be traced, and depends on no single port or switch."""
    plan = report.plan
    used_nics = (nic for connection in plan.connections for nic in connection.nics)
    return (
        _passed(report, "single_points", "reach", "paths.single-path", "paths.one-switch")
        and all(nic.switch or nic.direct_cable for nic in used_nics)
        and has_redundant_connections(plan)
    )


def _has_second_heartbeat(report: Report) -> bool:
    return (
        _passed(report, "network.single-cluster-network")
        and _passed(report, "redundancy")
        and has_redundant_heartbeat(report.plan)
    )


def of_addresses(report: Report) -> Iterator[str]:
    are_addresses_known = not _is_guessed(report.plan, "nodes/*/interfaces/*/address")
    are_names_known = not _is_guessed(report.plan, "cluster/name")
    if are_addresses_known and _passed(report, "addresses", "subnets.overlapping-subnets"):
        yield "Every address is unique and inside its subnet, and no subnets overlap."
    if are_names_known and _passed(report, *NAME_RULES):
        yield "The cluster and node names are valid for Windows and DNS."


def of_certification(report: Report) -> Iterator[str]:
    certified = [model for model in models_of(report.plan) if model.status == "certified"]
    if certified and _passed(report, "certification.certified-for-another-version"):
        verb = "is" if len(certified) == 1 else "are"
        certified_version = version_name(certified[0].devices.version)
        yield f"{_names(certified)} {verb} certified for {certified_version}."


def unchecked(plan: Plan) -> str:
    """Return a sentence on the models that nobody has looked up yet, or "" if there are none."""
    models = [model for model in models_of(plan) if model.is_unchecked]
    if not models:
        return ""
    verb = "has" if len(models) == 1 else "have"
    return f"{_names(models)} {verb} not been checked in the catalog."


def _names(models: list[HardwareModel]) -> str:
    """Return the subject of a sentence, such as "The server and the HBA" or "3 models"."""
    kinds = {model.devices.kind for model in models}
    if len(kinds) < len(models):  # Models of the same kind have labels that are too long to list.
        return pluralize(len(models), "model")
    first, *others = [lower_first(model.label) for model in models]
    return and_list([f"The {first}", *(f"the {label}" for label in others)])


def of_whole_plan(report: Report) -> Iterator[str]:
    """Yield a sentence that lists the components whose failure the cluster survives."""
    if not report.acceptable or not report.plan.vms or faults_preventing_drain(report.plan):
        return
    if guessed_topics(report.plan) or has_guessed_layout(report.plan):
        return
    tested_kinds = set()
    critical_kinds = set()
    for failure in single_rows(report.plan):
        kind = failure.parts[0].kind
        tested_kinds.add(kind)
        if RANKS[failure.loss.effect] > RANKS[FAILOVER]:
            critical_kinds.add(kind)
    nouns = [
        noun for kind, noun in COMPONENT_NOUNS.items() if kind in tested_kinds - critical_kinds
    ]
    if nouns:
        *others, last = nouns
        listing = f"{', '.join(others)} or {last}" if others else last
        plan = report.plan
        is_mpio_guessed = plan.is_existing and is_assumed(plan, "storage", "mpio", "enabled")
        condition = " if MPIO is set up" if is_mpio_guessed else ""
        yield f"Any one {listing} can fail, and all VMs keep running or restart{condition}."
