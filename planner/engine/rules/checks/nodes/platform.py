"""Rules about Windows Server: version, edition, installation option, update level."""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import choices, system_name, version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import compare_nodes, compare_overrides, several_nodes
from planner.engine.schema import Node
from planner.engine.schema.fields import Edition, Version

CLUSTER_EDITIONS: dict[Version, tuple[Edition, ...]] = {  # OS-06, OS-07, OS-10, S2D-01
    "2008r2": ("enterprise", "datacenter", "hyper_v_server"),
    "2012": ("standard", "datacenter", "hyper_v_server"),
    "2012r2": ("standard", "datacenter", "hyper_v_server"),
    "2016": ("standard", "datacenter", "hyper_v_server"),
    "2019": ("standard", "datacenter", "hyper_v_server"),
    "2022": ("standard", "datacenter"),
    "2025": ("standard", "datacenter"),
}
AZURE_EDITION = "datacenter_azure"  # OS-17: from 2022 on, for VMs only
STORAGE_SPACES_DIRECT_EDITIONS = ("datacenter", AZURE_EDITION)  # S2D-01


@dataclass(frozen=True, slots=True)
class Platform:
    """A Windows Server version and edition: the plan's default, or one node's override."""

    subject: str
    label: str
    version: Version
    edition: Edition | None


@once_per_plan
def platforms(plan: Plan) -> tuple[Platform, ...]:
    """Return a ``Platform`` (Windows Server version and edition) for the plan and each override.

    A node is listed separately if it overrides the plan's version or edition. The plan's default is
    left out if every node overrides it.
    """
    return tuple(_each_platform(plan))


def _each_platform(plan: Plan) -> Iterator[Platform]:
    overriding_nodes = [node for node in plan.nodes if node.windows_server or node.edition]
    if len(overriding_nodes) < len(plan.nodes) or not plan.nodes:
        yield Platform("nodes", "The plan", plan.windows_server, plan.edition)
    for node in overriding_nodes:
        subject = path("nodes", node.name)
        yield Platform(subject, node.name, plan.version_of(node), plan.edition_of(node))


def uses_storage_spaces_direct(plan: Plan) -> bool:
    return plan.storage.type == "storage_spaces_direct"


@rule(
    until("2008r2", Level.BLOCKER),
    title="Edition without failover clustering",
    why=(
        "Windows Server 2008 R2 Standard does not include failover clustering, so you cannot "
        "create a cluster."
    ),
    remedy="Set “Edition” to Enterprise, Datacenter or Hyper-V Server.",
    source=source("T-DD621586"),
    facts=("OS-06",),
    tests=("SYS-05",),
)
def edition_without_failover_clustering(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report Windows Server 2008 R2 Standard, which has no failover clustering.

    Report an open question if the edition is not set.
    """
    old_platforms = [platform for platform in platforms(plan) if platform.version == "2008r2"]
    for platform in old_platforms:
        if platform.edition == "standard":
            os_name = system_name("2008r2", "standard")
            message = (
                f"{platform.label} uses {os_name}, which does not include failover clustering."
            )
            yield Problem(platform.subject, message, "2008r2", names_version=True)
    if any(platform.edition is None for platform in old_platforms):
        yield Unknown("", "edition")


@rule(
    Level.BLOCKER,
    title="Edition not available in this version",
    why=(
        "You cannot install an edition that was never released for the planned Windows Server "
        "version."
    ),
    remedy="In “Edition”, select an edition that is available for this Windows Server version.",
    source=source("PRACTICE"),
    more_sources=(source("W-RELEASES"), source("W-ED16")),
    source_note=(
        "The pages list the editions of Windows Server 2016 and later. They do not cover Hyper-V "
        "Server, a separate product that ended with the 2019 version."
    ),
    facts=("OS-06", "OS-07", "OS-10"),
)
def no_such_edition(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each edition that does not exist in its Windows Server version.

    Separate rules cover 2008 R2 Standard and Azure Edition.
    """
    for platform in platforms(plan):
        editions = CLUSTER_EDITIONS[platform.version]
        lacks_clustering = (platform.version, platform.edition) == ("2008r2", "standard")
        is_for_vms_only = platform.edition == AZURE_EDITION and at_least(platform.version, "2022")
        if (
            platform.edition is None
            or platform.edition in editions
            or lacks_clustering
            or is_for_vms_only
        ):
            continue
        os_name = system_name(platform.version, platform.edition)
        available = join_names([choices("Plan", "edition")[edition] for edition in editions])
        message = (
            f"{platform.label} uses {os_name}, which does not exist. The available editions are "
            f"{available}."
        )
        yield Problem(platform.subject, message)
    if any(
        platform.edition is None and platform.version != "2008r2" for platform in platforms(plan)
    ):
        yield Unknown("", "edition")


@rule(
    since("2022", Level.UNSUPPORTED),
    title="Azure Edition on physical nodes",
    why=(
        "Azure Edition is supported only on Azure and Azure Local (formerly Azure Stack HCI), "
        "where it runs as a guest OS."
    ),
    remedy="Set “Edition” to Datacenter.",
    source=source("X-AZURE-EDITION"),
    more_sources=(source("A-AZURE-EDITION"),),
    source_note=(
        "The statement about support comes from the third-party article, which covers Windows "
        "Server 2022. Microsoft's page describes Azure Edition as a guest OS."
    ),
    facts=("OS-17",),
)
def azure_edition_on_physical_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each use of Azure Edition, which is supported only in VMs.

    ``no_such_edition`` reports the open question if the edition is not set.
    """
    for platform in platforms(plan):
        if platform.edition == AZURE_EDITION and at_least(platform.version, "2022"):
            os_name = system_name(platform.version, platform.edition)
            message = f"{platform.label} uses {os_name}, which runs only in VMs."
            yield Problem(platform.subject, message, platform.version, names_version=True)


@rule(
    until("2012r2", Level.BLOCKER),
    title="Storage Spaces Direct not available in this version",
    why="Storage Spaces Direct is available only in Windows Server 2016 and later.",
    remedy="Use Windows Server 2016 or later, or select a different “Storage type”.",
    source=source("W-S2DOVER"),
    facts=("S2D-01", "STO-01"),
    applies=lambda plan: plan.storage.type is not None,
)
def storage_spaces_direct_too_old(plan: Plan) -> Iterator[Problem | Unknown]:
    if not uses_storage_spaces_direct(plan):
        return
    for platform in platforms(plan):
        if not at_least(platform.version, "2016"):
            usage = f"{platform.label} uses {version_name(platform.version)}"
            message = f"{usage}, which does not include Storage Spaces Direct."
            yield Problem(platform.subject, message, platform.version, names_version=True)


@rule(
    since("2016", Level.BLOCKER),
    title="Storage Spaces Direct without Datacenter edition",
    why=(
        "Storage Spaces Direct, which pools the servers' local drives, is available only in "
        "Datacenter edition."
    ),
    remedy="Use Datacenter edition on every node, or use a different type of storage.",
    source=source("W-S2DDEP"),
    facts=("S2D-01", "OS-08"),
    tests=("S2D-09",),
    applies=uses_storage_spaces_direct,
)
def storage_spaces_direct_without_datacenter(plan: Plan) -> Iterator[Problem | Unknown]:
    undecided = False
    for platform in platforms(plan):
        if not at_least(platform.version, "2016"):
            continue
        if platform.edition is None:
            undecided = True
        elif platform.edition not in STORAGE_SPACES_DIRECT_EDITIONS:
            usage = f"{platform.label} uses {system_name(platform.version, platform.edition)}"
            message = f"{usage}, but Storage Spaces Direct requires Datacenter edition."
            yield Problem(platform.subject, message, platform.version, names_version=True)
    if undecided:
        yield Unknown("", "edition")


@rule(
    Level.UNSUPPORTED,
    title="Different Windows Server versions",
    why=(
        "All nodes must run the same Windows Server version, except temporarily during a rolling "
        "upgrade."
    ),
    remedy=(
        "Run the same Windows Server version on all nodes, or set “Rolling upgrade from” to the "
        "earlier version."
    ),
    source=source("W-CREATE"),
    more_sources=(source("W-ROLL"),),
    facts=("OS-01", "UPG-03"),
    tests=("SYS-07",),
    applies=several_nodes,
)
def mixed_versions(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes with different Windows Server versions, except in a planned rolling upgrade."""

    def version(node: Node) -> str:
        return version_name(plan.version_of(node))

    if not plan.is_upgrading:
        yield from compare_nodes(plan.nodes, version, "Windows Server version", "windows_server")


@rule(
    Level.ADVICE,
    title="Different Windows Server editions",
    why=(
        "A cluster can run mixed editions, but the available features and virtualization rights "
        "can then depend on which node runs a VM."
    ),
    remedy="Run the same Windows Server edition on all nodes.",
    source=source("PRACTICE"),
    facts=("OS-12",),
    applies=several_nodes,
)
def mixed_editions(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that run different editions.

    Nodes without an override run the plan's edition.
    """

    def edition(node: Node) -> str | None:
        key = plan.edition_of(node)
        return key and choices("Plan", "edition")[key]

    if any(node.edition for node in plan.nodes):
        yield from compare_overrides(plan, edition, "edition", Unknown("", "edition"))


def _compare_installation_options(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes with different installation options, or an open question if none is set."""

    def installation(node: Node) -> str | None:
        option = plan.installation_of(node)
        return option and choices("Plan", "installation")[option]

    undecided = Unknown("", "installation")
    if plan.nodes:
        yield from compare_overrides(plan, installation, "installation option", undecided)
    elif plan.installation is None:
        yield undecided


@rule(
    until("2008r2", Level.UNSUPPORTED),
    title="Mixed Server Core and full installations",
    why=(
        "In Windows Server 2008 R2, cluster validation requires the same installation option on "
        "all nodes, and only a validated cluster is supported."
    ),
    remedy=(
        "Use the same installation option on all nodes, either Server Core or the full "
        "installation."
    ),
    source=source("T-VSYS"),
    more_sources=(source("W-CREATE"),),
    facts=("OS-03",),
    tests=("SYS-06",),
    applies=lambda plan: not at_least(plan.oldest_version, "2012"),
)
def mixed_installation_options(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report different installation options in a cluster that runs Windows Server 2008 R2."""
    return _compare_installation_options(plan)


@rule(
    since("2012", Level.ADVICE),
    title="Mixed Server Core and Desktop Experience installations",
    why=(
        "A cluster can mix installation options, but you then have to patch and manage the nodes "
        "in two different ways."
    ),
    remedy="Use the same installation option on all nodes.",
    source=source("PRACTICE"),
    facts=("OS-04",),
    tests=("SYS-06",),
    applies=lambda plan: at_least(plan.oldest_version, "2012"),
)
def unlike_installation_options(plan: Plan) -> Iterator[Problem | Unknown]:
    return _compare_installation_options(plan)


@rule(
    Level.RISK,
    title="Different update levels",
    why=(
        "Microsoft says to always install the same service packs and hotfixes on every node of a "
        "cluster."
    ),
    remedy="Install the same updates on all nodes, one node at a time.",
    source=source("S-PATCH"),
    facts=("OS-05",),
    tests=("SYS-11",),
    applies=several_nodes,
)
def unlike_update_levels(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report different update levels among nodes that run the same Windows Server version."""
    for version in plan.node_versions:
        nodes = [node for node in plan.nodes if plan.version_of(node) == version]
        yield from compare_nodes(
            nodes, lambda node: node.update_level, "update level", "update_level"
        )
