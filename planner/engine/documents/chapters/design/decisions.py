"""The design decisions chapter. Each reason is derived from the plan and its analysis."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.capacity.licenses import windows_guests
from planner.engine.analysis.capacity.storage_pool import pool_volumes
from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, OUTAGE, UNKNOWN, UNNOTICED
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.preferred_site import TIE, preferred_site
from planner.engine.analysis.quorum.votes import vote_table
from planner.engine.analysis.resiliency import RACK_LEVEL
from planner.engine.core.dates.lifecycle import SUPPORT, SupportDates, versions_after
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, choice, date, gib, pluralize, whole_gib
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.documents.build_steps.plan_terms import uses_storage_replica
from planner.engine.documents.chapters.design.network_decisions import Decision, network_decisions
from planner.engine.documents.chapters.design.resilience import (
    capitalize,
    in_words,
    is_redundant,
    keeps_running,
    node_failure_sentence,
    proven_spares,
    single_failures,
    sized_placement,
    worst_impact,
)
from planner.engine.documents.chapters.reasoning.license_count import describe_license_count
from planner.engine.documents.content.blocks import DASH, Block, Column, table
from planner.engine.schema import Node

RESILIENCY_REASONS = {
    "two_way_mirror": "The data is stored twice. A second failure during a repair "
    "can take the volumes offline.",
    "three_way_mirror": "The data is stored three times. "
    "The volumes stay online if two drives, or one node and one drive, fail.",
    "dual_parity": "Dual parity uses less capacity than a three-way mirror, but writes are slower.",
    "mirror_accelerated_parity": "The mirror tier absorbs writes, and the parity tier saves space.",
    "nested_two_way_mirror": "Each node keeps two copies, so a capacity drive can fail while the "
    "other node is down. The data is stored four times.",
    "nested_mirror_accelerated_parity": "A capacity drive can fail while the other node is down. "
    "Nested parity uses less space than a nested mirror, but writes are slower.",
    "rack_level_nested_mirror": "Each rack keeps two copies, so the data is stored four times.",
}
WITNESSES = {
    "none": "No witness",
    "disk": "Disk witness",
    "disk_only": "Only the quorum disk has a vote",
    "file_share": "File share witness",
    "cloud": "Cloud witness in Azure",
    "usb": "File share witness on a USB drive",
}
SITE_LOSS = {
    UNNOTICED: "the VMs keep running",
    FAILOVER: "its VMs restart on the remaining nodes",
    DEGRADED: "the cluster keeps running in a degraded state",
    OUTAGE: "the VMs become unavailable",
    UNKNOWN: "the impact is not yet known (see the Summary)",
}


def decisions(plan: Plan, today: str) -> tuple[Block, ...]:
    """Return the decisions as of an ISO date. An existing cluster has none on record."""
    if plan.is_existing or not plan.nodes:
        return ()
    rows = (
        _nodes(plan),
        _operating_system(plan, today),
        *_edition(plan),
        *_storage(plan),
        *_volumes(plan),
        *_resiliency(plan),
        *network_decisions(plan),
        *_quorum(plan),
        *_sites(plan),
        *_identity(plan),
    )
    columns: tuple[Column[Decision], ...] = (
        Column("Topic", 13, lambda row: row.topic, "strong"),
        Column("Decision", 34, lambda row: row.decision),
        Column(
            "Reason and consequences", 53, lambda row: " ".join(filter(None, row.reasons)) or DASH
        ),
    )
    return (replace(table("", rows, columns), dense=True),)


def _size(node: Node) -> str:
    cores = pluralize(node.processor.cores, "core") if node.processor.cores else ""
    memory = f"{gib(node.memory_gib)} of memory" if node.memory_gib else ""
    return " and ".join(filter(None, (cores, memory)))


def _nodes(plan: Plan) -> Decision:
    count = len(plan.nodes)
    sizes = {_size(node) for node in plan.nodes}
    decision = capitalize(in_words(count, "node"))
    are_sizes_known = "" not in sizes
    if are_sizes_known and len(sizes) > 1:
        decision += " of different sizes"
    elif are_sizes_known:
        size = sizes.pop()
        decision += f", each with {size}" if count > 1 else f" with {size}"
    reasons = list(_describe_spare_nodes(plan))
    if len({node.processor.vendor for node in plan.nodes} - {None}) > 1:
        reasons.append("VMs cannot live migrate between Intel and AMD processors.")
    return Decision("Nodes", decision, reasons)


def _describe_spare_nodes(plan: Plan) -> Iterator[str]:
    spares = proven_spares(plan)
    if not spares:
        yield node_failure_sentence(plan)
        if worst_impact(plan, "node") == FAILOVER and sized_placement(plan).fits is False:
            yield "However, the nodes do not meet the capacity target (see Sizing)."
        return
    remaining_count = len(plan.nodes) - spares
    growth = " and still cover the planned growth" if any(plan.capacity.growth) else ""
    losses = site_losses(plan)
    if plan.vms and losses and not any(loss.grown.left_out or loss.stranded for loss in losses):
        place = site_noun(plan)
        yield f"The nodes that remain after the loss of a {place} must run all VMs{growth}."
        return
    yield f"{capitalize(in_words(remaining_count, 'node'))} can run all VMs{growth} (N+{spares})."
    if (
        plan.vms
        and not losses
        and remaining_count > 1
        and placement_tolerance(plan, spares + 1).fits
    ):
        yield "The workload alone would fit on fewer nodes."


def _operating_system(plan: Plan, today: str) -> Decision:
    versions = versions_after(plan)
    editions = {plan.edition_of(node) for node in plan.nodes}
    free_edition = "hyper_v_server" if editions == {"hyper_v_server"} else None
    decision = and_list(system_name(version, free_edition) for version in versions)
    reasons = [*_support(SUPPORT[versions[0]], system_name(versions[0], free_edition), today)]
    installations = {plan.installation_of(node) for node in plan.nodes}
    if installations == {"server_core"} and not free_edition:
        decision += ", installed as Server Core"
        reasons.append("Server Core has a smaller attack surface.")
    return Decision("Operating system", decision, reasons)


def _support(dates: SupportDates, name: str, today: str) -> Iterator[str]:
    if dates.extended < today:
        yield f"Support for {name} ended on {date(dates.extended)}, so plan an upgrade."
        if dates.security_updates and dates.security_updates < today:
            yield f"Extended Security Updates ended on {date(dates.security_updates)}."
        yield "New servers are unlikely to be certified for this version."  # CERT-26
        return
    yield f"{name} receives security updates until {date(dates.extended)}."
    if dates.mainstream < today:
        yield f"Mainstream support ended on {date(dates.mainstream)}."


def _edition_reason(plan: Plan) -> str:
    """Return what the plan's edition provides, or "" if there is nothing to say."""
    if plan.edition == "datacenter":
        if plan.has_storage("storage_spaces_direct"):
            return "Storage Spaces Direct requires the Datacenter edition."
        if uses_storage_replica(plan):
            return "Only Datacenter includes Storage Replica without limits on volumes and size."
        is_known = plan.vms and all(vm.guest_os for vm in plan.vms)
        if is_known and not any(windows_guests(plan).values()):
            return "No VM runs Windows Server, so Datacenter's unlimited VM rights are not needed."
        return "Datacenter licenses cover any number of Windows Server VMs on each node."
    if plan.edition == "standard" and at_least(plan.oldest_version, "2012"):
        return " ".join(describe_license_count(plan)) or (
            "One set of licenses covers two Windows Server VMs on a node. Each additional pair of "
            "VMs requires another full set."
        )
    if plan.edition == "enterprise":
        return "Each license covers four Windows Server VMs on one node."
    if plan.edition == "hyper_v_server":
        return "Hyper-V Server is free, but it includes no licenses for Windows Server VMs."
    return ""


def _edition(plan: Plan) -> Iterator[Decision]:
    if plan.edition and {plan.edition_of(node) for node in plan.nodes} == {plan.edition}:
        reasons = [_edition_reason(plan)]
        if plan.edition != "datacenter" and uses_storage_replica(plan):
            reasons.append(
                "Storage Replica requires Datacenter, except for a single volume of up to "
                "2\u202fTB in Windows Server 2019 Standard or later."
            )
        yield Decision("Edition", choice(plan.edition, "Plan.edition"), reasons)


def describe_storage(plan: Plan) -> str:
    """Return a noun phrase for the plan's storage, such as "one iSCSI array"."""
    return and_list(_storage_phrase(plan, kind) for kind in plan.storage_types)


def describe_replication(plan: Plan) -> Iterator[str]:
    """Yield a sentence for each pair of replicated arrays, with how the replica takes over."""
    takeover = {True: ", and failover is automatic", False: ", and failover is manual", None: ""}
    seen: set[frozenset[str]] = set()
    for array in physical_arrays(plan):
        if not array.replicates_to:
            continue
        pair = frozenset((array.name.casefold(), array.replicates_to.casefold()))
        replicates_to_itself = len(pair) == 1
        if not replicates_to_itself and pair not in seen:
            seen.add(pair)
            how = takeover[array.automatic_failover]
            tool = " with Storage Replica" if array.replicated_by == "storage_replica" else ""
            partner = plan.array_by_name.get(array.replicates_to.casefold())
            if partner and (partner.replicates_to or "").casefold() == array.name.casefold():
                yield f"{array.name} and {partner.name} replicate to each other{tool}{how}."
            else:
                yield f"{array.name} is replicated to {array.replicates_to}{tool}{how}."


def _storage_phrase(plan: Plan, kind: str) -> str:
    name = choice(kind, "Storage.type")
    arrays = plan.arrays_of(kind)
    if kind == "storage_spaces_direct":
        return "Storage Spaces Direct on the nodes' local drives"
    if physical := [array for array in arrays if array in physical_arrays(plan)]:
        noun = {"smb": "SMB 3 file server", "sas": "shared SAS array"}.get(kind, f"{name} array")
        return in_words(len(physical), noun)
    if any(array in hosted_arrays(plan) for array in arrays):
        return f"{name} storage software that runs on the nodes"
    return f"shared {'SAS' if kind == 'sas' else name} storage"


def _storage(plan: Plan) -> Iterator[Decision]:
    if not plan.storage_types:
        return
    reasons = []
    if plan.storage_types == ("storage_spaces_direct",):
        reasons.append("The nodes pool their drives, so no external storage is needed.")
    elif keeps_running(plan, 1):
        reasons.append("Disks stay available when a node fails.")
    reasons += describe_replication(plan)
    if is_redundant(plan, "controller"):
        reasons.append("One controller can fail without interrupting the VMs.")
    elif any(row.loss.paused for row in single_failures(plan, "controller")):
        reasons.append("If the active controller fails, I/O pauses until the standby takes over.")
    if is_redundant(plan, "array"):
        reasons.append("The VMs keep running if one storage array fails.")
    elif worst_impact(plan, "array") == OUTAGE:
        fatal = [row for row in single_failures(plan, "array") if row.loss.label == OUTAGE]
        reasons.append(f"{fatal[0].parts[0].last} itself remains a single point of failure.")
    yield Decision("Storage", capitalize(describe_storage(plan)), reasons)


def _volumes(plan: Plan) -> Iterator[Decision]:
    csvs = [
        volume
        for volume in plan.storage.volumes
        if volume.purpose == "csv" and plan.storage_of(volume) != "smb"
    ]
    if not csvs:
        return
    decision = capitalize(in_words(len(csvs), "Cluster Shared Volume"))
    size = csvs[0].size_gib
    if size and all(volume.size_gib == size for volume in csvs):
        decision += f" of {whole_gib(size)}{' each' if len(csvs) > 1 else ''}"
    if uses_storage_replica(plan):
        reason = (
            "A replicated volume is owned by a node at its source site. VMs at the other site "
            "access it over the site link."
        )
    elif len(csvs) >= len(plan.nodes):
        reason = "Each node can own a volume."
    else:
        reason = "All nodes can access a CSV at the same time, so VMs fail over individually."
    yield Decision("Volumes", decision, [reason if len(plan.nodes) > 1 else ""])


def _resiliency(plan: Plan) -> Iterator[Decision]:
    if not plan.has_storage("storage_spaces_direct"):
        return
    names_by_kind = by_key(
        (volume.resiliency, volume.name) for volume in pool_volumes(plan) if volume.resiliency
    )
    for kind, names in names_by_kind.items():
        decision = choice(kind, "Volume.resiliency")
        if kind == RACK_LEVEL:  # its label adds the number of copies, which the reason states
            decision = "Rack-level nested mirror"
        if len(names_by_kind) > 1:
            decision += f" for {names_text(names)}"
        reasons = [RESILIENCY_REASONS[kind]]
        if kind == "three_way_mirror" and keeps_running(plan, 2):
            reasons.append("They also stay online if two nodes fail.")
        yield Decision("Resiliency", decision, reasons)


def _quorum(plan: Plan) -> Iterator[Decision]:
    kind = plan.quorum.witness.type
    if kind is None:
        return
    reasons = list(_describe_votes(plan))
    site = plan.quorum.witness.site
    node_sites = {node.site.casefold() for node in plan.nodes if node.site}
    is_at_separate_site = site and len(node_sites) > 1 and site.casefold() not in node_sites
    if kind == "file_share" and is_at_separate_site:
        reasons.append(
            f"The witness is in a separate location ({site}), so it stays available if one of the "
            f"cluster's {site_noun(plan)}s fails."
        )
    if kind == "cloud":
        reasons.append("A cloud witness needs no hardware, but the nodes need internet access.")
    yield Decision("Quorum", WITNESSES[kind], reasons)


def _describe_votes(plan: Plan) -> Iterator[str]:
    if plan.quorum.witness.type == "disk_only":
        yield "The cluster stops if this disk fails."
        return
    quorum_losses = [row.loss for row in single_failures(plan, "node") if not row.loss.keeps_quorum]
    if any(not loss.is_undecided for loss in quorum_losses):
        yield "The cluster can lose quorum when a single node fails."
        return
    if quorum_losses:
        return  # the result depends on missing values, so nothing can be claimed
    votes = vote_table(plan)
    yield f"The cluster needs {votes.needed} of {votes.total} votes to keep running."
    if plan.quorum.witness.type == "none":
        return
    if not votes.witness_counts:
        first_two_nodes = [Component("node", (node.name,)) for node in plan.nodes[:2]]
        if simulate_failure(plan, first_two_nodes, in_order=True).keeps_quorum:
            yield "If a node fails, the witness gains a vote to keep the total odd."
    elif votes.node_votes % 2 == 0:
        yield "The witness provides the deciding vote if the nodes split evenly."


def _sites(plan: Plan) -> Iterator[Decision]:
    sites = by_key((node.site, node.name) for node in plan.nodes if node.site)
    if len(sites) < 2:
        return
    place = site_noun(plan)
    decision = and_list(
        f"{in_words(len(names), 'node')} in {site}" for site, names in sites.items()
    )
    impacts = by_key(
        (simulate_failure(plan, [Component("site", (site,))]).label, site) for site in sites
    )
    reasons = [
        f"If {' or '.join(names)} fails, {SITE_LOSS[impact]}." for impact, names in impacts.items()
    ]
    links = [row for row in single_failures(plan, "link") if row.loss.label == OUTAGE]
    reasons += [f"A failure of site link {row.parts[0].last} can cause an outage." for row in links]
    if any(loss.today.left_out for loss in site_losses(plan)):
        reasons.append(f"There is not enough capacity after the loss of a {place} (see Sizing).")
    elif any(not loss.fits for loss in site_losses(plan)):
        reasons.append(f"The growth reserve does not fit after the loss of a {place} (see Sizing).")
    has_pool = plan.has_storage("storage_spaces_direct")
    can_prefer_site = at_least(plan.oldest_version, "2016") and not has_pool
    if can_prefer_site and (preferred := preferred_site(plan)):
        why = "" if preferred.reason == TIE else f" because {preferred.reason}"
        reasons.append(f"{preferred.name} is the preferred site{why}.")
    yield Decision(capitalize(f"{place}s"), capitalize(decision), reasons)


def workgroup_limit(plan: Plan) -> Iterator[str]:
    """Yield a sentence if the VMs cannot live migrate because the nodes are in a workgroup."""
    if len(plan.nodes) > 1 and not can_live_migrate(plan):
        yield (
            f"{version_name(plan.oldest_version)} does not support live migration in a workgroup "
            "cluster, so servicing a node briefly interrupts its VMs."
        )


def _identity(plan: Plan) -> Iterator[Decision]:
    directory = plan.directory
    if directory.mode == "workgroup":
        reasons = [
            "The cluster does not depend on a domain controller, but every node needs a local "
            "administrator account with the same name and password.",
            *workgroup_limit(plan),
        ]
        yield Decision("Identity", "Workgroup cluster", reasons)
    elif directory.mode == "domain":
        reasons = []
        subject = "At least one domain controller"
        if is_assumed(plan, "directory", "domain_controllers_outside_cluster"):
            subject = "We assume that at least one domain controller"
        if directory.controller_outside and not at_least(plan.oldest_version, "2012"):
            reasons.append(
                f"{subject} runs outside the cluster, because a Windows Server 2008 R2 cluster "
                "cannot start without one."
            )
        elif directory.controller_outside:
            reasons.append(
                f"{subject} runs outside the cluster so that you can sign in while it is down."
            )
        if directory.controller_outside and plan.is_migration:
            reasons.append("It must stay outside after the migration.")
        decision = f"Members of the {directory.domain or 'Active Directory'} domain"
        yield Decision("Identity", decision, reasons)
