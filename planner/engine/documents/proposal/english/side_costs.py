"""The costs that a design causes besides its purchases, such as links and application licenses.

``scope.py`` adds their texts to a proposal that neither prices nor mentions them. It searches a
price line in the form "group: name", such as "services: Install SQL Server", so a pattern can
require a price group with ``^services: `` or rule one out with ``^(?!services: )``.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass

from planner.engine.analysis.connections.route_cables import cables_by_route
from planner.engine.analysis.failures.room_conditions import (
    needs_mediator,
    network_conditions,
    route_conditions,
    spans_sites,
)
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, number, pluralize
from planner.engine.core.workload.backup import change_percent, sells_backup, sold_protection
from planner.engine.core.workload.vms import vms_by_guest
from planner.engine.documents.deal.covers import mentions
from planner.engine.documents.deal.exclusions import replication_license
from planner.engine.documents.deal.kinds import DOMAIN_CONTROLLER
from planner.engine.documents.deal.recovery_host import vms_to_protect
from planner.engine.documents.deal.software import software_lines
from planner.engine.documents.proposal.english.recovery import external_recovery
from planner.engine.documents.proposal.english.site_conditions import join_conditions
from planner.engine.documents.proposal.failure_lines import assumes_power_feeds
from planner.engine.documents.proposal.fault_outcomes import fault_outcomes
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.pieces import owned_pieces
from planner.engine.offers.scope_keywords import NO_SERVICE

APPLICATIONS = {"exchange": "Exchange Server", "sharepoint": "SharePoint Server"}
SUPPORT_FOR_OWNED = (
    "Support and repairs for the hardware that you provide, unless listed in the prices"
)
FURTHER_REPAIRS = (
    "Support, spare parts and any repairs beyond the listed tasks for the hardware that you provide"
)
AZURE = r"azure(?! edition| stack| local| backup| arc| site)|cloud witness"
BACKUP_SETUP = (
    r"set(s|ting)? up (the )?backup|managed backup|backup (as a )?service"
    r"|^services: (?!.*backup server).*(backup|veeam|commvault)"
)


@dataclass(frozen=True, slots=True)
class SideCost:
    """A cost that is easily forgotten. ``text`` returns its wording, or "" if a plan lacks it.

    ``keywords`` is a regular expression that recognizes the cost in a price line or a text.
    With ``is_per_option``, options whose wording differs each get their own text.
    """

    keywords: str
    text: Callable[[Plan], str]
    is_assumption: bool = False
    is_per_option: bool = False


def cluster_plans(plan: Plan) -> list[Plan]:
    return [cluster for _, cluster in clusters_of(plan)]


def _support_for_owned(plan: Plan) -> str:
    if "our_repair" in fault_outcomes(plan).values():
        return FURTHER_REPAIRS
    return SUPPORT_FOR_OWNED if owned_pieces(plan) else ""


def _application(role: str, product: str) -> SideCost:
    return SideCost(
        rf"{NO_SERVICE}\b{product.split()[0]}\b",
        lambda plan: f"{product} licenses" if any(role in vm.roles for vm in plan.vms) else "",
    )


def _linux(plan: Plan) -> str:
    has_any = any(
        mentions(r"red hat|rhel|suse linux|sles", guest or "") for guest in vms_by_guest(plan)
    )
    return "Linux subscriptions" if has_any else ""


def azure_assumption(plan: Plan) -> str:
    if _keeps_witness(plan):
        return ""
    if not any(cluster.quorum.witness.type == "cloud" for cluster in cluster_plans(plan)):
        return ""
    return (
        "You will provide and pay for the Azure subscription and the Internet access that the "
        "cloud witness requires."
    )


def _keeps_witness(plan: Plan) -> bool:
    return (
        plan.baseline is not None and plan.baseline.quorum.witness.type == plan.quorum.witness.type
    )


def _needs_domain(plan: Plan) -> bool:
    new_clusters = (cluster for cluster in cluster_plans(plan) if not cluster.is_existing)
    return any(cluster.directory.mode in ("domain", "ad_detached") for cluster in new_clusters)


def _needs_outside_controller(plan: Plan) -> bool:
    new_clusters = (cluster for cluster in cluster_plans(plan) if not cluster.is_existing)
    is_outside = any(cluster.directory.controller_outside for cluster in new_clusters)
    return is_outside and _needs_domain(plan)


def directory(plan: Plan, *, with_controller: bool = True) -> str:
    text = "You will provide Active Directory and DNS"
    if with_controller and _needs_outside_controller(plan):
        return f"{text}, with a domain controller outside the cluster."
    return f"{text}." if _needs_domain(plan) else ""


def _domain_controller(plan: Plan) -> str:
    text = "Supply and setup of a domain controller outside the cluster"
    return text if _needs_outside_controller(plan) else ""


def _disaster_recovery(plan: Plan) -> str:
    text = "Disaster recovery systems, licenses, links, setup and tests not listed in the prices"
    # Hyper-V Replica has its own purchases and responsibilities.
    is_needed = any(group.key != "hyper_v_replica" for group in external_recovery(plan))
    return text if is_needed else ""


def _recovery_link(plan: Plan) -> str:
    if not vms_to_protect(plan):
        return ""
    controller = "" if plan.directory.mode == "workgroup" else ", and a domain controller there"
    return f"You will provide the network link to the recovery site{controller}."


def _power(plan: Plan) -> str:
    is_assumed = any(assumes_power_feeds(cluster) for cluster in cluster_plans(plan))
    return Clause.TWO_CIRCUITS.value if is_assumed else ""


def _backups(plan: Plan) -> str:
    clusters = clusters_of(plan)
    names = [
        name for name, cluster in clusters if not (cluster.is_existing or sells_backup(cluster))
    ]
    if not names:
        return ""
    has_ours = any(sells_backup(cluster) for _, cluster in clusters)
    place = f"for {and_list(names)}" if has_ours else "on the new platform"
    return f"You will set up backups {place} before the acceptance tests."


def _backup_estimate(plan: Plan) -> str:
    rates = {change_percent(cluster) for cluster in cluster_plans(plan) if sells_backup(cluster)}
    if not rates:
        return ""
    percent = " to ".join(f"{number(rate)}%" for rate in sorted({min(rates), max(rates)}))
    return (
        f"The backup storage is an estimate. It assumes that {percent} of your data changes each "
        "day, that backups compress to half, and that restore points share unchanged data. If "
        "your data changes more, you will need more storage or keep fewer backups."
    )


def _copy_link(plan: Plan) -> str:
    sites = dict.fromkeys(sold_protection(cluster).copy_site for cluster in cluster_plans(plan))
    if places := and_list(filter(None, sites)):
        return f"You will provide space, power and a network link for the backup copy at {places}."
    return ""


def _counted_licenses(plan: Plan) -> str:
    text = "License quantities follow your figures, and Microsoft's terms apply."
    return text if any(software_lines(plan)) else ""


def _replication_accessories(plan: Plan) -> str:
    if not replication_license(plan):
        return ""
    return "Any replication cables and mediator host that the storage vendor requires"


def _site_link(plan: Plan) -> str:
    clusters = [cluster for cluster in cluster_plans(plan) if spans_sites(cluster)]
    if not clusters:
        return ""
    text = f"You will provide and pay for the network links between your {site_noun(clusters[0])}s"
    routes = cables_by_route(clusters[0]) if len(clusters) == 1 else {}
    if not routes:
        return f"{text}."
    pairs = pluralize(sum(map(len, routes.values())), "fiber pair")
    spread = f", divided between {len(routes)} separate routes" if len(routes) > 1 else ""
    return f"{text}: at least {pairs} (or equivalent){spread}."


def _site_network(plan: Plan) -> str:
    clauses = [clause for cluster in cluster_plans(plan) for clause in network_conditions(cluster)]
    return f"You will ensure that {join_conditions(clauses)}." if clauses else ""


def _routes(plan: Plan) -> str:
    clauses = dict.fromkeys(
        clause for cluster in cluster_plans(plan) for clause in route_conditions(cluster)
    )
    return f"The design assumes that {and_list(clauses)}." if clauses else ""


def witness_site(plan: Plan) -> str:
    """Return the site of a stretched cluster's file share witness if it has no nodes, or ""."""
    witness = plan.quorum.witness
    sites = {node.site.casefold() for node in plan.nodes if node.site}
    if witness.type != "file_share" or not witness.site or len(sites) < 2:
        return ""
    return "" if witness.site.casefold() in sites else witness.site


def needs_file_server(plan: Plan) -> bool:
    """Return whether the witness is a share on a server that is not part of the design."""
    witness = plan.quorum.witness
    if witness.type != "file_share" or witness.on_cluster:
        return False
    if not witness.path:
        return not plan.has_storage("smb")
    server = re.split(r"[.\\]", witness.path.lstrip("\\"))[0]
    return server.casefold() not in plan.array_by_name


def _witness_share(plan: Plan) -> str:
    if plan.is_change and plan.quorum.witness.type == "file_share" and not _keeps_witness(plan):
        return "You will provide a file share outside the cluster for the cluster's tiebreaker."
    new_clusters = [cluster for cluster in cluster_plans(plan) if not cluster.is_existing]
    if any(map(witness_site, new_clusters)):
        return (
            "You will provide the file share for the cluster's tiebreaker at a separate site that "
            "all servers can reach."
        )
    if any(map(needs_file_server, new_clusters)):
        return "You will provide a file server outside the cluster for the cluster's tiebreaker."
    return ""


def _mediator(plan: Plan) -> str:
    cluster = next(filter(needs_mediator, cluster_plans(plan)), None)
    if cluster is None:
        return ""
    place = site_noun(cluster)
    return (
        f"You will provide a location outside both {place}s for the storage vendor's mediator "
        f"service, which decides which array stays online if a {place} fails. If the vendor "
        "supports it, this can be in the cloud."
    )


SIDE_COSTS = (
    *(_application(role, product) for role, product in APPLICATIONS.items()),
    SideCost(rf"{NO_SERVICE}(linux|red hat|rhel|suse|sles)", _linux),
    SideCost(
        r"application licen[sc]e",
        lambda plan: "Application licenses not listed in this proposal" if plan.vms else "",
    ),
    SideCost(r"replication cabl|mediator (host|server)", _replication_accessories),
    SideCost(
        r"(support|warranty|maintenance).*(existing|you provide)",
        _support_for_owned,
    ),
    SideCost(r"license quantities", _counted_licenses, is_assumption=True),
    SideCost(AZURE, azure_assumption, is_assumption=True),
    SideCost(
        r"^(?!(hardware|licen.es): ).*(active directory|domain controller)",
        directory,
        is_assumption=True,
    ),
    SideCost(DOMAIN_CONTROLLER, _domain_controller),
    SideCost(r"disaster recovery", _disaster_recovery),
    SideCost(r"link to the (recovery|DR) site", _recovery_link, is_assumption=True),
    SideCost(r"power (circuit|feed)", _power, is_assumption=True),
    SideCost(BACKUP_SETUP, _backups, is_assumption=True),
    SideCost(r"link for the backup copy", _copy_link, is_assumption=True, is_per_option=True),
    SideCost(r"data changes each day", _backup_estimate, is_assumption=True, is_per_option=True),
    SideCost(
        r"(site|room|WAN) (link|connection)|dark fib|links? between",
        _site_link,
        is_assumption=True,
        is_per_option=True,
    ),
    SideCost(r"round.trip|cable route", _routes, is_assumption=True, is_per_option=True),
    SideCost(r"depend on one (site|room)", _site_network, is_assumption=True, is_per_option=True),
    SideCost(
        r"tiebreaker|share witness|witness share",
        _witness_share,
        is_assumption=True,
        is_per_option=True,
    ),
    SideCost(r"mediator", _mediator, is_assumption=True),
)
