"""Rules about live migration: networks and authentication."""

from collections.abc import Iterator

from planner.engine.analysis.placement.live_migration import can_live_migrate, migration_networks
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import point_to_point_networks
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.schema import Network
from planner.engine.schema.fields import Version

OTHER_TRAFFIC = {"iscsi", "vm", "management"}
OPTIONAL_GUARD_VERSIONS: tuple[Version, ...] = ("2016", "2019", "2022")


def can_live_migrate_since(plan: Plan, floor: Version) -> bool:
    """Return whether VMs can live migrate and all nodes run Windows Server ``floor`` or later."""
    return can_live_migrate(plan) and at_least(plan.oldest_version, floor)


@rule(
    Level.RISK,
    title="No live migration network selected",
    why=(
        "If no network is selected, the cluster chooses the live migration networks itself, so a "
        "live migration can saturate links that carry other traffic."
    ),
    remedy="Select the networks for live migration, and put them in order of preference.",
    source=source("W-HVNET"),
    facts=("NET-45", "LM-19"),
    applies=lambda plan: can_live_migrate(plan) and bool(plan.networks),
)
def no_network_chosen(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if no live migration networks are selected."""
    if not plan.live_migration.networks:
        yield Unknown("live_migration", "networks")


@once_per_plan
def unused_migration_networks(plan: Plan) -> list[Network]:
    """Return the dedicated live migration networks if live migration uses none of them."""
    dedicated = [
        network
        for network in plan.networks_for("live_migration")
        if OTHER_TRAFFIC.isdisjoint(network.purposes)
        and plan.connections_by_network[network.name.casefold()]
    ]
    is_any_used = any(network in dedicated for network in migration_networks(plan))
    return [] if is_any_used else dedicated


@rule(
    Level.RISK,
    title="Designated live migration network not selected",
    why=(
        "If the designated live migration network is not selected, it sits idle while live "
        "migrations use other links, which they can saturate."
    ),
    remedy="Enable the designated network for live migration, and give it first priority.",
    source=source("W-HVNET"),
    facts=("LM-19",),
    applies=lambda plan: can_live_migrate(plan) and bool(plan.live_migration.networks),
)
def own_network_left_out(plan: Plan) -> Iterator[Problem | Unknown]:
    dedicated = unused_migration_networks(plan)
    if dedicated:
        selected_names = join_names(network.name for network in migration_networks(plan))
        noun = "network" if len(dedicated) == 1 else "networks"
        message = (
            f"Live migration uses other networks ({selected_names}) instead of the designated "
            f"live migration {noun}"
        )
        yield Problem(
            "live_migration", f"{message} ({join_names(network.name for network in dedicated)})."
        )


@rule(
    since("2012", Level.BLOCKER),
    title="Live migration networks not enabled for cluster use",
    why=(
        "If no live migration network allows cluster communication, the cluster cannot get an "
        "address for the destination node, and live migration fails with error 0x13AB."
    ),
    remedy="For the live migration network, set “Cluster use” to “Cluster only”.",
    source=source("S-LMT"),
    facts=("LM-19",),
    applies=lambda plan: can_live_migrate(plan) and bool(plan.live_migration.networks),
)
def networks_closed_to_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each live migration network if all of them are closed to the cluster.

    Other rules report an open question if the cluster use is not set.
    """
    networks = migration_networks(plan)
    if all(network.cluster_use == "none" for network in networks):
        for network in networks:
            message = (
                f"The network “{network.name}” is selected for live migration, but its “Cluster "
                "use” is set to None."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    since("2012", Level.ADVICE),
    title="Live migration prefers the wrong network",
    why=(
        "A live migration can saturate a link, so giving a shared network first priority can delay "
        "the management or cluster traffic on it."
    ),
    remedy=(
        "Give the designated live migration network first priority. If there is none, prefer a "
        "network without management traffic."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-HVNET"),),
    source_note=(
        "The network guide recommends a dedicated live migration network but does not prescribe an "
        "order of preference."
    ),
    facts=("LM-19",),
    applies=lambda plan: len(plan.live_migration.networks) > 1,
)
def management_network_first(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the live migration networks are in a poor order of preference.

    Only the first network counts, because the others are used only if it fails. If the plan has
    dedicated live migration networks but uses none of them, ``own_network_left_out`` reports that
    instead.
    """
    if unused_migration_networks(plan):
        return
    networks = migration_networks(plan)
    non_management = [network for network in networks if "management" not in network.purposes]
    if non_management and "management" in networks[0].purposes:
        message = f"Live migration prefers the management network ({networks[0].name})"
        yield Problem("live_migration", f"{message} over the {non_management[0].name} network.")
        return
    dedicated = [network for network in non_management if "live_migration" in network.purposes]
    if dedicated and networks[0] not in dedicated:
        message = f"Live migration prefers the {networks[0].name} network"
        yield Problem(
            "live_migration",
            f"{message} over the designated live migration network ({dedicated[0].name}).",
        )


@rule(
    Level.ADVICE,
    title="Single live migration network",
    why=(
        "If the only live migration network fails, you cannot drain a node without interrupting "
        "its VMs."
    ),
    remedy="Add the cluster network as a second live migration network.",
    source=source("PRACTICE"),
    facts=("LM-19",),
    applies=lambda plan: can_live_migrate(plan) and bool(plan.live_migration.networks),
)
def no_second_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a single live migration network if a heartbeat network could serve as a second one."""
    first, *others = plan.live_migration.networks
    if others:
        return
    only = plan.network_by_name[first.casefold()]
    spare = [
        network.name
        for network in plan.networks_for("cluster")
        if network.name != only.name
        and network.cluster_use not in (None, "none")
        and OTHER_TRAFFIC.isdisjoint(network.purposes)
    ]
    if spare:
        noun = "network" if len(spare) == 1 else "networks"
        message = (
            f"Live migration uses only the {only.name} network, although it could also use the "
            f"{join_names(spare)} {noun}."
        )
        yield Problem("live_migration", message)


@rule(
    since("2016", Level.ADVICE),
    title="Live migration over a switchless mesh",
    why=(
        "Live migration takes longer between nodes whose direct link is low in the order of "
        "preference, which delays draining a node."
    ),
    remedy=(
        "Give first priority for live migration to a network that connects all nodes through a "
        "switch."
    ),
    source=source("B-SWITCHLESS"),
    source_note=(
        "Microsoft's support team in Japan described this behavior in March 2021. It has not been "
        "confirmed for Windows Server 2025."
    ),
    facts=("LM-23",),
    applies=lambda plan: (
        len(plan.nodes) > 2 and can_live_migrate(plan) and bool(migration_networks(plan))
    ),
)
def switchless_mesh(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a preferred live migration network that is a direct link between two of the nodes.

    Direct links further down the list cause no delay, because they serve only as a fallback.
    """
    first = migration_networks(plan)[0]
    node_names = dict.fromkeys(
        connection.node.name for connection in plan.connections_by_network[first.name.casefold()]
    )
    if len(node_names) == 2 and first.name in point_to_point_networks(plan):
        message = (
            f"Live migration prefers the {first.name} network, which connects only "
            f"{join_names(node_names)}, so it can be slow between any other pair of nodes."
        )
        yield Problem("live_migration", message)


def _uses_credssp(plan: Plan) -> bool:
    """Return whether CredSSP is used. Workgroup nodes report it, but use certificates."""
    return plan.live_migration.authentication == "credssp" and plan.directory.mode != "workgroup"


def _check_credential_guard(plan: Plan) -> Iterator[Problem | Unknown]:
    guard = plan.host.credential_guard
    if guard is None:
        yield Unknown("host", "credential_guard")
    elif guard:
        message = "Live migration uses CredSSP, which Credential Guard blocks."
        yield Problem("live_migration", message, plan.oldest_version)


@rule(
    since("2025", Level.UNSUPPORTED),
    title="Credential Guard blocks CredSSP (Windows Server 2025)",
    why=(
        "Windows Server 2025 enables Credential Guard by default on domain-joined member servers, "
        "which causes live migrations that rely on CredSSP delegation to fail."
    ),
    remedy="Use Kerberos for live migration, and configure constrained delegation on every node.",
    source=source("W-LMSET"),
    more_sources=(source("W-CGISSUES"),),
    facts=("LM-09", "SEC-04"),
    applies=lambda plan: _uses_credssp(plan) and can_live_migrate_since(plan, "2025"),
)
def credssp_refused(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report CredSSP live migration on Windows Server 2025 unless Credential Guard is disabled."""
    return _check_credential_guard(plan)


@rule(
    dict.fromkeys(OPTIONAL_GUARD_VERSIONS, Level.RISK),
    title="Credential Guard blocks CredSSP",
    why=(
        "When Credential Guard is enabled on the source node, live migrations that rely on "
        "CredSSP delegation fail."
    ),
    remedy="Use Kerberos for live migration, and configure constrained delegation on every node.",
    source=source("W-CGISSUES"),
    facts=("LM-08", "SEC-04"),
    applies=lambda plan: (
        _uses_credssp(plan)
        and can_live_migrate(plan)
        and plan.oldest_version in OPTIONAL_GUARD_VERSIONS
    ),
)
def credssp_beside_credential_guard(plan: Plan) -> Iterator[Problem | Unknown]:
    return _check_credential_guard(plan)


@rule(
    since("2012", Level.ADVICE),
    title="Live migration uses CredSSP",
    why=(
        "To live migrate a VM without using Failover Clustering, CredSSP requires you to sign in "
        "to the source host first. Otherwise, authentication fails."
    ),
    remedy="Use Kerberos for live migration, and configure constrained delegation on every node.",
    source=source("W-LMSET"),
    facts=("LM-08",),
    applies=lambda plan: can_live_migrate_since(plan, "2012"),
)
def credssp(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.live_migration.authentication is None:
        yield Unknown("live_migration", "authentication")
        return
    has_credential_guard = plan.host.credential_guard and at_least(plan.oldest_version, "2016")
    if _uses_credssp(plan) and not has_credential_guard:
        message = "Live migration uses CredSSP, so you must start each live migration"
        yield Problem(
            "live_migration",
            f"{message} from the source node unless you use the cluster tools.",
            plan.oldest_version,
        )


@rule(
    until("2022", Level.BLOCKER),
    title="Live migration certificates require Windows Server 2025",
    why=(
        "Live migration with certificate authentication is a feature of workgroup clusters, which "
        "support live migration only in Windows Server 2025 or later."
    ),
    remedy="Set “Authentication” to “Kerberos”, or use Windows Server 2025.",
    source=source("W-WGLM"),
    facts=("AD-18",),
)
def certificates_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report certificate authentication for live migration before Windows Server 2025."""
    version = plan.oldest_version
    if plan.live_migration.authentication == "certificate" and not at_least(version, "2025"):
        message = f"{version_name(version)} cannot use certificates for live migration."
        yield Problem("live_migration", message, version, names_version=True)
