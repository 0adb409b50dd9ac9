"""Proposal section that describes the solution's servers, storage and software."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator

from planner.engine.analysis.capacity.array_space import is_calculated_minimum
from planner.engine.analysis.capacity.license_versions import upgraded_license
from planner.engine.analysis.capacity.storage_pool import pool_space, pool_volumes
from planner.engine.analysis.capacity.usable_storage import pool_usable_gib
from planner.engine.analysis.failures.room_conditions import needs_mediator
from planner.engine.analysis.new_cluster import upgraded_from
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import RemoveArray
from planner.engine.core.dates.lifecycle import SUPPORT, versions_after
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.hardware.rooms import mirror_array, site_noun
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.guessed_hardware import SERVER_SIZES, guessed_topics, owns_servers
from planner.engine.core.text.formatting import and_list, date, format_rounded
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.core.workload.vms import total_load
from planner.engine.diagrams.cluster import DrawingOptions
from planner.engine.documents.build_steps.networks.rdma_steps import has_switched_roce
from planner.engine.documents.content.blocks import Block, Bullets, Definitions, Strong, Text
from planner.engine.documents.content.drawn import cluster_figure
from planner.engine.documents.proposal.english.adapters import network_ports
from planner.engine.documents.proposal.english.headroom import storage_warning
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.other_items import other_items, second_site
from planner.engine.documents.proposal.english.risks import risks
from planner.engine.documents.proposal.english.side_costs import needs_file_server, witness_site
from planner.engine.documents.proposal.english.situation import vms_in_scope
from planner.engine.documents.proposal.english.words import (
    count_with_noun,
    number,
    sentence,
    storage_size,
    titles,
    vms,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.pieces import hardware, pieces
from planner.engine.rules import Level
from planner.engine.rules.checks.nodes.certification import components, is_for_another_version
from planner.engine.schema import Certification, Node, SiteLink, StorageArray
from planner.engine.sizing.vms import lacks_disk_size

MAX_MODELS = 3
CONNECTIONS = {
    "iscsi": "over iSCSI",
    "fibre_channel": "over Fibre Channel",
    "sas": "over direct SAS connections",
    "smb": "through SMB file shares",
}
NESTED = "nested resiliency"
RESILIENCY = {
    "two_way_mirror": "two-way mirroring",
    "three_way_mirror": "three-way mirroring",
    "dual_parity": "dual parity",
    "mirror_accelerated_parity": "mirror-accelerated parity",
    "nested_two_way_mirror": NESTED,
    "nested_mirror_accelerated_parity": NESTED,
    "rack_level_nested_mirror": "mirroring within and between racks",
}
EXPLAINED = {
    RESILIENCY["two_way_mirror"]: "Two copies of your data are kept on different servers",
    RESILIENCY["three_way_mirror"]: "Three copies of your data are kept on different servers",
    NESTED: "Your data survives even if a server and a drive fail at the same time",
}


def by_cluster(facts: Facts, write: Callable[[Facts], tuple[Block, ...]]) -> Iterator[Block]:
    """Yield what ``write`` returns for each cluster, without repeating the small print."""
    small_print: list[Block] = []
    for name, cluster in facts.clusters:
        if name:
            yield Text(name, "heading")
        blocks = write(cluster)
        yield from (block for block in blocks if block not in small_print)
        small_print += (
            block for block in blocks if isinstance(block, Text) and block.role == "small"
        )


def solution(proposal: Proposal) -> Iterator[Block]:
    """Yield the description of the proposed option, and of the VMs that it is for."""
    yield from by_cluster(proposal.best, _cluster)
    if proposal.best.describes_extras:
        yield from other_items(proposal)
    if not offered_work(proposal, proposal.offer.best).issues:  # The project plan lists those.
        yield from _vms_with_issues(proposal)
    yield from vms_in_scope(proposal)
    if proposal.best.describes_extras:
        yield from second_site(proposal)


def _vms_with_issues(proposal: Proposal) -> Iterator[Block]:
    if count := proposal.offer.vms_to_remediate:
        needs = "needs remediation before it" if count == 1 else "need remediation before they"
        yield Text(
            ("According to your inventory, ", Strong(f"{vms(count)} {needs} can be migrated"), ".")
        )
    if (move := proposal.offer.migration) and move.blocked:
        yield Bullets(
            "The following VMs cannot be migrated in their current state:",
            move.blocked,
            calculated="risks",
        )


def _cluster(facts: Facts) -> tuple[Block, ...]:
    # A change is drawn beside the current cluster instead.
    drawing = (
        None if facts.plan.is_change else cluster_figure(facts.plan, DrawingOptions(anonymous=True))
    )
    parts = {
        "Servers": "".join((_servers(facts), *_network(facts.plan))),
        "Storage": _storage(facts),
        "Software": _software(facts),
    }
    review = ("Design review", " ".join(_design_review(facts)))
    return (
        Text((*_platform(facts), *_shared_storage(facts), *_sites(facts.plan), *_load(facts))),
        *([drawing] if drawing else []),
        Definitions((*parts.items(), review), calculated="risks", editable_terms=tuple(parts)),
    )


def _platform(facts: Facts) -> Iterator[str]:
    if facts.servers == 1:
        yield from ("A single ", Strong("Microsoft Hyper-V server"), " hosts the VMs.")
        return
    when = "after the changes, " if facts.plan.is_change else ""
    yield sentence(f"{when}{count_with_noun(facts.servers, 'server')} form a ")
    yield Strong("Microsoft Hyper-V failover cluster")
    yield " and share the workload."


def _shared_storage(facts: Facts) -> Iterator[str]:
    """Yield the sentences that name the storage technology, or nothing if it is not chosen."""
    plan = facts.plan
    if plan.storage.type == "storage_spaces_direct":
        owner = "server's" if facts.servers == 1 else "servers'"
        yield from (" ", Strong("Storage Spaces Direct"))
        yield f", a feature of Windows Server, combines the {owner} local drives into one pool."
    elif plan.storage.type:
        servers = {1: "The server accesses", 2: "Both servers access"}
        subject = servers.get(facts.servers, "All servers access")
        kind = "shared storage" if facts.servers > 1 else "storage"
        yield f" {subject} the VMs' {kind} {CONNECTIONS[plan.storage.type]}."


def _sites(plan: Plan) -> Iterator[str]:
    sites = list({node.site.casefold(): node.site for node in plan.nodes if node.site}.values())
    place = site_noun(plan)
    if len(sites) > 1:
        yield f" The servers are spread across {number(len(sites))} {place}s: {and_list(sites)}."
    if sources := [array for array in plan.storage.arrays if array.replicates_to]:
        if all(array.replicated_by == "storage_replica" for array in sources):
            yield " Storage Replica, a feature of Windows Server, keeps a second copy of the data."
        else:
            yield " The data is replicated between the storage arrays."
    if needs_mediator(plan):
        yield " If one array fails, a small service called the mediator lets the other take over."
    node_sites = {site.casefold() for site in sites}
    links = [
        link
        for link in plan.site_links
        if {(link.a or "").casefold(), (link.b or "").casefold()} == node_sites
    ]
    if len(sites) > 1 and len(links) == 1:
        yield from _link(links[0], place)
    yield from _witness(plan)


def _witness(plan: Plan) -> Iterator[str]:
    if site := witness_site(plan):
        yield f" A file share at a separate site ({site}) acts as the cluster's tiebreaker."
    elif needs_file_server(plan):
        yield " A share on a separate file server acts as the cluster's tiebreaker."
    if plan.quorum.witness.type == "disk" and len(plan.nodes) > 1 and plan.storage.arrays:
        yield " A small shared disk, called the witness, acts as the cluster's tiebreaker."
    if plan.quorum.witness.type == "cloud" and len(plan.nodes) > 1:
        yield (
            " A cloud witness in Microsoft Azure acts as the cluster's tiebreaker and holds none "
            "of your VM data."
        )


def _link(link: SiteLink, place: str) -> Iterator[str]:
    if link.bandwidth_mbps and link.round_trip_ms:
        mbps = link.bandwidth_mbps
        speed = f"{mbps / 1000:g} Gbit/s" if mbps >= 1000 else f"{mbps:g} Mbit/s"
        yield (
            f" The design assumes that the link between the {place}s provides {speed} with a "
            f"round-trip time of {link.round_trip_ms:g} ms."
        )


def _load(facts: Facts) -> Iterator[str]:
    """Yield the total size of the VMs, on which the price is based, if every VM has a size."""
    load = total_load(facts.plan)
    if load.vms > 1 and all(vm.vcpus and vm.memory_gib for vm in facts.plan.vms):
        totals = [f"{load.vcpus:,} vCPUs", f"{format_rounded(load.memory_gib)} GiB of memory"]
        if facts.disks_gib:
            totals.append(f"{storage_size(facts.disks_gib)} of storage")
        yield f" The sizing is based on {vms(load.vms)} with a total of {and_list(totals)}."


def _servers(facts: Facts) -> str:
    plan = facts.plan
    models = ((model_name(node), _sizes(node)) for node in plan.nodes)
    start = "The design assumes" if facts.guessed & SERVER_SIZES else "The platform consists of"
    text = _by_model(start, "server", models)
    owned = sum(bool(node.owned) for node in plan.nodes)
    if owned and not plan.is_change:
        share = "this hardware" if owned == facts.servers else f"{number(owned)} of the servers"
        text += f" You provide {share}{_upgrade_clause(plan, Node)}."
    if has_switched_roce(plan) and plan.switches:
        text += " The design requires switches with lossless Ethernet (Data Center Bridging)."
    return text


def _upgrade_clause(plan: Plan, kind: type[Node | StorageArray]) -> str:
    devices = (part.device for part in hardware(plan) if part.is_added)
    has_upgrades = any(isinstance(device, kind) and device.owned for device in devices)
    return ", and we supply the upgrades" if has_upgrades else ""


def _network(plan: Plan) -> Iterator[str]:
    """Yield a sentence on the servers' network ports, if they are the same in every server."""
    ports = set(map(network_ports, plan.nodes))
    if len(ports) == 1 and all(ports) and "cards" not in guessed_topics(plan):
        subject = "Each server" if len(plan.nodes) > 1 else "The server"
        yield f" {subject} has {and_list(ports.pop())}."


def _sizes(node: Node) -> str:
    cores, model = node.processor.cores, node.processor.model
    parts = (
        f"{cores} {model or 'processor'} cores" if cores else "",
        f"{format_rounded(node.memory_gib)} GiB of memory" if node.memory_gib else "",
    )
    return " and ".join(filter(None, parts))


def _by_model(start: str, kind: str, models: Iterable[tuple[str, str]]) -> str:
    """Return a sentence that begins with ``start`` and counts the devices of each model.

    ``models`` holds a (model name, specification) pair for each device. ``kind``, such as "server",
    is the noun for the devices.
    """
    parts = []
    counts = Counter(models).most_common()
    for (model, specification), count in counts[:MAX_MODELS]:
        name = f"{number(count)} {model}" if model else count_with_noun(count, kind)
        if model and kind not in model.casefold():
            name += f" {kind}{'s' if count > 1 else ''}"
        details = f", each with {specification}" if count > 1 else f" with {specification}"
        parts.append(f"{name}{details if specification else ''}")
    if other_count := sum(count for _, count in counts[MAX_MODELS:]):
        parts.append(count_with_noun(other_count, f"other {kind}"))
    if not parts:
        return f"The {kind} will be selected during the design phase."
    *first, last = parts
    return f"{start} {', '.join(first)}, and {last}." if first else f"{start} {last}."


def _storage(facts: Facts) -> str:
    plan = facts.plan
    if plan.storage.type == "storage_spaces_direct":
        text = _pool(facts)
        if not facts.states_volumes:
            text += _pool_capacity(facts)
        elif size := _pool_gib(plan):
            text += f" The volumes have a total size of {storage_size(size)}{_raw_space(plan)}."
        if plan.storage.arrays:
            return f"{text} {_arrays(facts, 'The platform also includes')}"
        return f"{text} No separate storage array is required."
    if hosted_arrays(plan) and not physical_arrays(plan):
        models = dict.fromkeys(model_name(array) for array in plan.storage.arrays)
        products = and_list(model for model in models if model)
        software = f"Storage software ({products})" if products else "Storage software"
        return (
            f"{software} runs on the servers and shares their local drives. No separate storage "
            "array is required."
        )
    verb = "are" if plan.is_existing and not plan.is_change else "will be"
    return _arrays(facts, f"Your VMs {verb} stored on")


def _arrays(facts: Facts, opening: str) -> str:
    plan = facts.plan
    arrays = plan.storage.arrays
    if "capacity" in facts.guessed:
        opening = "The design assumes"
    models = ((model_name(array), _usable_capacity(plan, array)) for array in arrays)
    text = _by_model(opening, _storage_noun(plan), models)
    if mirror_array(plan):
        text += " Both hold the same data, so their capacities do not add up."
    if arrays and not plan.is_change and all(array.owned for array in arrays):
        text += f" You provide this storage{_upgrade_clause(plan, StorageArray)}."
    return text


def _usable_capacity(plan: Plan, array: StorageArray) -> str:
    if not array.usable_gib:
        return ""
    minimum = "at least " if is_calculated_minimum(plan, array) else ""
    return f"{minimum}{storage_size(array.usable_gib)} of usable capacity"


def _pool_capacity(facts: Facts) -> str:
    """Return a sentence to append on what the drives hold, or "" if that is not known."""
    space, usable_gib = pool_space(facts.plan), pool_usable_gib(facts.plan)
    if not (space and usable_gib) or "drives" in facts.guessed:
        return ""
    return (
        f" The drives hold {storage_size(space.raw_gib)}, which leaves "
        f"{storage_size(usable_gib)} of usable capacity after redundancy and reserves."
    )


def _pool_gib(plan: Plan) -> float:
    """Return the total size of the pool's volumes, or 0 if any of them has no size."""
    sizes = [volume.size_gib or 0 for volume in pool_volumes(plan)]
    return sum(sizes) if all(sizes) else 0


def _raw_space(plan: Plan) -> str:
    """Return text that relates the pool's volumes to its drives, or "" if that is unknown."""
    space = pool_space(plan)
    if not space or space.undecided:
        return ""
    has_redundancy = space.taken_gib > space.volumes_gib
    fits_on_drives = space.taken_gib <= space.raw_gib
    if not (has_redundancy and fits_on_drives):
        return ""
    return (
        f". With redundancy, they use about {storage_size(space.taken_gib)} of the "
        f"{storage_size(space.raw_gib)} on the drives"
    )


def _storage_noun(plan: Plan) -> str:
    return "file server" if plan.storage.type == "smb" else "storage array"


def _pool(facts: Facts) -> str:
    """Describe how Storage Spaces Direct protects the data, as far as the plan specifies it."""
    kinds = dict.fromkeys(
        RESILIENCY.get(volume.resiliency or "", "") for volume in pool_volumes(facts.plan)
    )
    if not kinds or "" in kinds:
        return "Your data is stored on local drives."
    kind, *other_kinds = kinds
    if kind in EXPLAINED and not other_kinds and facts.servers > 1:
        return f"{EXPLAINED[kind]} ({kind})."
    return f"Your data is protected by {and_list(list(kinds))}."


def _software(facts: Facts) -> str:
    names = [system_name(version, facts.plan.edition) for version in versions_after(facts.plan)]
    subject = "The server runs" if facts.servers == 1 else "The servers run"
    has_role = facts.plan.edition != "hyper_v_server" and len(names) == 1
    text = f"{subject} {and_list(names)}{', which includes Hyper-V' if has_role else ''}."
    if facts.has_updates and len(names) == 1:
        mainstream = SUPPORT[facts.version].mainstream
        updates = f"updates are available until {date(facts.updates_until)}"
        if mainstream < facts.today.isoformat():
            text += f" Mainstream support ended on {date(mainstream)}, but security {updates}."
        else:
            text += f" Security {updates}."
    newer = upgraded_license(facts.plan)
    if newer and not at_least(facts.version, newer):
        text += f" To cover your newest VMs, you need {version_name(newer)} licenses."
    return text


def _design_review(facts: Facts) -> Iterator[str]:
    """Yield sentences on certified hardware, unsupported items, known risks and missing values."""
    if facts.certified:
        yield _certification(facts)
    review = "We have checked the cluster design against Microsoft's requirements"
    doubts = [*_certified_for_other_versions(facts), *_retired_array_doubts(facts.plan)]
    verdicts = {cluster.report.verdict for _, cluster in facts.clusters}
    if verdicts <= {"supported", "incomplete"} and not doubts:
        review += " and found no support issues"
        if facts.has_missing_values or facts.is_certification_open:
            review += " so far"
    yield f"{review}."
    yield from doubts
    if facts.is_certification_open:
        hardware = "the other hardware" if facts.certified else "the hardware"
        details = "some details, including " if facts.has_missing_values else ""
        version = version_name(facts.version)
        yield f"We have yet to confirm {details}that {hardware} is certified for {version}."
    elif facts.has_missing_values:
        yield "We will complete the review once the remaining details are confirmed."
    if issues := facts.titles(Level.UNSUPPORTED):
        affect = "issue affects" if len(issues) == 1 else "issues affect"
        yield f"The following {affect} vendor support: {titles(facts, Level.UNSUPPORTED)}."
    if risk_text := risks(facts):
        yield risk_text
    if warning := storage_warning(facts):
        yield warning
    if count := sum(vm.count for vm in facts.plan.vms if lacks_disk_size(vm)):
        yield f"The storage sizing is incomplete because disk sizes are missing for {vms(count)}."


def _certified_for_other_versions(facts: Facts) -> Iterator[str]:
    """Yield a sentence for each cluster with hardware that was looked up for another version."""
    for _, cluster in facts.clusters:
        nouns = {
            "server": "servers",
            "NIC": "network adapters",
            "HBA": "storage adapters",
            "storage array": _storage_noun(cluster.plan),
        }
        devices, versions = [], set()
        for part in components(cluster.plan):
            version = part.certification.windows_server
            if (
                version
                and part.status == "certified"
                and is_for_another_version(cluster.plan, part)
            ):
                devices.append(nouns[part.kind])
                versions.add(version_name(version))
        if devices:
            yield (
                f"Certification of the {and_list(dict.fromkeys(devices))} is confirmed only for "
                f"{and_list(sorted(versions))}. Microsoft's support also requires it for "
                f"{version_name(cluster.version)}, so this must be checked before you order."
            )


def _retired_array_doubts(plan: Plan) -> Iterator[str]:
    """Yield a sentence for each array that serves a new Windows version until it is removed."""
    if not (plan.is_change and upgraded_from(plan)):
        return
    for task in change_plan(plan).tasks:
        if not isinstance(task.work, RemoveArray):
            continue
        array, version = task.work.array, task.before.node_versions[-1]
        certification = array.certification or Certification()
        checked = certification.windows_server if certification.status == "certified" else None
        if checked and version not in (checked, upgraded_from(plan)):
            yield (
                f"Servers with {version_name(version)} use your existing storage ({array.name}) "
                "until its data has moved. Its certification is confirmed only for "
                f"{version_name(checked)}, so this must be checked before you order."
            )


def _certification(facts: Facts) -> str:
    nouns = {
        "server": "server",
        "nic": "network adapter",
        "hba": "storage adapter",
        "array": _storage_noun(facts.plan),
    }
    counts = {"server": facts.servers, "array": len(facts.plan.storage.arrays)}
    devices = [
        nouns[kind] if counts.get(kind) == 1 else f"{nouns[kind]}s" for kind in facts.certified
    ]
    is_singular = len(devices) == 1 and counts.get(facts.certified[0]) == 1
    if facts.has_models or _has_own_devices(facts.plan):
        verb = "is" if is_singular else "are"
    else:
        verb = "will be a model that is" if is_singular else "will be models that are"
    return f"The {and_list(devices)} {verb} certified for {version_name(facts.version)}."


def _has_own_devices(plan: Plan) -> bool:
    """Return whether the models are those that the client has, rather than still to be chosen."""
    if plan.is_change:
        return not any(piece.kind in ("server", "storage") for piece in pieces(plan))
    return plan.is_existing or owns_servers(plan)
