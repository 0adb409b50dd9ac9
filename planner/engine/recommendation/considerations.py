"""What a client must hear besides the changes, so that a short list never reads as approval.

Nothing here is bought or applied. A *decisive* point can make the changes pointless, as a new
cluster would, and is shown before them.
"""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from planner.engine.analysis.failures.phrases import names_text
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.ownership import added_cards, with_ownership
from planner.engine.core.text.formatting import gbps, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.recommendation.costs import is_datacenter_cheaper
from planner.engine.recommendation.goals import EXTENDED_SUPPORT
from planner.engine.recommendation.remedies.network import SWITCH_RULES
from planner.engine.recommendation.remedies.new_parts import owned_names
from planner.engine.recommendation.remedies.storage_paths import max_sas_nodes
from planner.engine.recommendation.remedies.switch_speeds import slow_speed
from planner.engine.recommendation.remedies.switches import critical_stacks, is_running
from planner.engine.recommendation.remedies.windows_version import END_OF_SUPPORT_RULES
from planner.engine.recommendation.server_age import age_text, is_past_upgrading, old_servers
from planner.engine.recommendation.spare_memory import spare_upgrades
from planner.engine.rules import Finding, Level, Report
from planner.engine.rules.checks.operations.transfer import is_running_pair

LATEST = version_name(VERSIONS[-1])
RENEWAL_KEYS = frozenset({"replace-cluster", "replace-servers", "windows-version"})
SECONDS_PER_GIB = 8.6  # at 1 Gbit/s
# The recommendations about availability, support or the hardware to buy, the weightiest first.
NOTABLE_RULES = (
    "space.volume-without-reserve",
    "paths.one-card",
    "redundancy.shared-card",
    "aggregation.one-card",
    "single_points.storage-network",
    "single_points.fault-domain",
    EXTENDED_SUPPORT,
    "aggregation.foreign-team",
    "hosted.not-confirmed",
    "drives.small-cache",
    "s2d.unequal-drive-sizes",
    "s2d.large-mesh",
    "resiliency.vms-on-parity",
    "backbone.no-rdma",
    "backbone.slow-for-its-servers",
    "capacity.too-little-memory-at-maximum",
    "reserve.no-growth-without-a-site",
    "licensing.guests-without-rights",
    "licensing.guests-newer-than-license",
    "directory.single-dns-server",
    "vms.not-highly-available",
    "vms.old-configuration-version",
    "hosting.vm-spans-numa-nodes",
    "nodes.unlike-memory",
)


class Consideration(NamedTuple):
    title: str
    text: str
    is_decisive: bool = False


CHEAPER_EDITION = Consideration(
    "Datacenter edition would cost less",
    "The plan keeps Standard edition, which licenses all of a node's cores again for every two "
    "Windows VMs. Unless the client already has those licenses, order Datacenter instead.",
)


def considerations(report: Report, *, has_purchases: bool = False) -> tuple[Consideration, ...]:
    """Return the points to raise about a plan that has the recommended changes. A lab has none."""
    plan = report.plan
    if plan.environment == "lab":
        return ()
    findings = by_key(
        (finding.rule.id, finding)
        for finding in report.findings
        if not finding.is_waived and not finding.missing
    )
    expiry = next((findings[rule][0] for rule in END_OF_SUPPORT_RULES if rule in findings), None)
    points = [_end_of_support(plan, expiry, has_purchases)] if expiry else list(_age(plan))
    if not plan.is_existing and EXTENDED_SUPPORT in findings and not points:
        points.append(_short_support(findings.pop(EXTENDED_SUPPORT)[0]))
    if not RENEWAL_KEYS.isdisjoint(plan.declined_changes):  # The client has already decided.
        points = [point._replace(is_decisive=False) for point in points]
    if "sas.unconnected-hbas" in findings:
        points.append(_outgrown_sas(plan, findings["sas.unconnected-hbas"][0]))
    points += _stack(plan, findings)
    points += _network_speed(plan)
    points += _reused_pool_servers(plan)
    points += _spare_memory(plan)
    if has_purchases and is_datacenter_cheaper(plan):
        points.append(CHEAPER_EDITION)
    for rule in NOTABLE_RULES:
        if advice := [found for found in findings.get(rule, ()) if found.level is Level.ADVICE]:
            first = advice[0]
            more = f" This is one of {len(advice)} such findings." if advice[1:] else ""
            text = f"{first.message}{more} {first.rule.remedy}"
            points.append(Consideration(first.rule.title, text))
    return tuple(points)


def _end_of_support(plan: Plan, finding: Finding, has_purchases: bool) -> Consideration:
    old_names = _installed_old_servers(plan)
    sentences = [finding.message]
    if old_names:
        sentences.append(age_text(old_names))
    if not plan.is_existing:
        title = f"Design this cluster for {LATEST} instead"
        sentences.append("Use hardware that is certified for the new version.")
    elif is_past_upgrading(plan):
        title = f"Replace this cluster with a new one on {LATEST}"
        sentences.append(
            f"Build the new cluster beside this one, with at least {gbps(FAST_GBPS)}, and "
            "move the VMs in groups. Until then, restrict access to the nodes and test the backups."
        )
        if plan.storage.arrays:
            sentences.append("Replace the storage too, unless its vendor supports the new version.")
        if has_purchases:
            sentences.append("The listed purchases are a stopgap, so buy only what cannot wait.")
    else:
        title = "Upgrade Windows Server now"
        sentences.append(
            f"If the vendors support {version_name(VERSIONS[-2])} or later on this hardware, buy "
            "current licenses and upgrade one node and one version at a time, while the VMs keep "
            "running. Otherwise, move the VMs to a new cluster instead of investing in this one."
        )
    if plan.is_existing and at_least(plan.oldest_version, "2016"):
        sentences.append("Bridge any gap with Extended Security Updates.")
    return Consideration(title, " ".join(sentences), is_decisive=True)


def _installed_old_servers(plan: Plan) -> list[str]:
    """Return the old servers, without one that a change adds as a copy of the others."""
    return [name for name in old_servers(plan) if not plan.is_change or name in owned_names(plan)]


def _stack(plan: Plan, rule_ids: Collection[str]) -> Iterator[Consideration]:
    names = [name for stack in critical_stacks(plan) if is_running(plan, stack) for name in stack]
    if names and any(rule_id in rule_ids for rule_id in SWITCH_RULES):
        yield Consideration(
            f"Run {names_text(names)} as independent switches",
            "A stack usually survives the loss of one member, but not a firmware fault or update. "
            "Unstacking takes an outage that may affect the whole site, so agree on it with the "
            "network team. New switches can be installed beside the stack instead.",
        )


def _short_support(finding: Finding) -> Consideration:
    text = (
        f"{finding.message} A new cluster will outlive that date. Check that the hardware and the "
        "backup software support the new version. This does not upgrade the guest OS of any VM."
    )
    return Consideration(f"Build the cluster on {LATEST} instead", text, is_decisive=True)


def _age(plan: Plan) -> Iterator[Consideration]:
    if not (names := _installed_old_servers(plan)):
        return
    title = f"Plan the replacement of {names_text(names)}"
    advice = "Compare any purchase for such a server with the price of a new one."
    if not plan.is_existing:
        title = f"Replace {names_text(names)} before you build the cluster"
        advice = "Keep such a server only if its vendor confirms support for the planned version."
    if len(plan.nodes) - len(names) >= 2:
        advice += " If the other nodes can carry the load after a failure, do without it instead."
    text = (
        f"{age_text(names)} Expect neither firmware updates nor vendor support for {LATEST}. "
        f"{advice}"
    )
    yield Consideration(title, text, is_decisive=True)


def _outgrown_sas(plan: Plan, finding: Finding) -> Consideration:
    max_nodes = max_sas_nodes(plan)
    verb = "Move to" if owned_names(plan) & {a.name for a in plan.storage.arrays} else "Order"
    text = (
        f"{finding.message} Each node needs a cable to both controllers. Use an array with two "
        "controllers, two switches, and two storage ports in each node in place of the SAS HBAs."
    )
    if 2 <= max_nodes < len(plan.nodes):
        text += f" To stay with SAS, run the VMs on {max_nodes} larger nodes."
    return Consideration(f"{verb} iSCSI or Fibre Channel storage instead", text, is_decisive=True)


def _network_speed(plan: Plan) -> Iterator[Consideration]:
    if not at_least(plan.oldest_version, "2016"):  # The advice is then a new design anyway.
        return
    fast = gbps(FAST_GBPS)
    if speed := slow_speed(plan, "iscsi", "smb"):
        text = (
            f"Each storage path runs at {gbps(speed)}, so all VMs on a node share at most "
            f"{speed * 125:.0f} MB/s per path. Quote {fast} as a whole: two switches, two two-port "
            "cards in each node, and matching ports on the storage."
        )
        is_open = "network-speed" not in plan.declined_changes
        if is_extended := is_open and _buys_network(plan):
            text += (
                " That takes the place of the slower switches and cards listed, which are the "
                "minimum on a tight budget."
            )
        is_decisive = is_extended or (is_open and not plan.is_existing)
        yield Consideration(f"Move the network to {fast}", text, is_decisive)
    elif speed := slow_speed(plan, "live_migration"):
        memory_gib = max(node.memory_gib or 0 for node in plan.nodes)
        text = f"Give it ports of at least {fast}, with switch ports to match."
        if is_running_pair(plan):
            text = f"Connect the two nodes with direct cables of at least {fast}."
        if memory_gib and "memory" not in guessed_topics(plan):
            minutes = pluralize(round(memory_gib * SECONDS_PER_GIB / speed / 60), "minute")
            text = f"Draining a full node over one link can take {minutes}. {text}"
        yield Consideration(f"Live migration runs at only {gbps(speed)}", text)


def _buys_network(plan: Plan) -> bool:
    marked = with_ownership(plan)
    has_new_cards = any(added_cards(node) for node in marked.nodes if node.owned)
    return has_new_cards or any(switch.owned is False for switch in marked.switches)


def _reused_pool_servers(plan: Plan) -> Iterator[Consideration]:
    if plan.has_storage("storage_spaces_direct") and owned_names(plan) and not plan.is_existing:
        yield Consideration(
            "Reused servers may not suit Storage Spaces Direct",
            "Before you order, have the vendor confirm the configuration. SAS and SATA drives need "
            "a pass-through HBA instead of a RAID controller, and SSDs need power-loss protection.",
        )


def _spare_memory(plan: Plan) -> Iterator[Consideration]:
    if names := spare_upgrades(plan):
        yield Consideration(
            "The memory upgrade may not be needed",
            f"The plan orders memory for {names_text(names)}, but the VMs and their planned growth "
            "fit without it, even after a node fails. To drop it, set each node's memory back to "
            "its existing memory under Nodes > Each node.",
        )
