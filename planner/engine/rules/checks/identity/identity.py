"""Rules about computer names and the IP addresses at which clients reach the cluster."""

import re
from collections.abc import Iterator

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, until
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import is_private_network

LONGEST_NAME = 15  # NAME-01
FORBIDDEN_CHARACTERS = '\\/:*?"<>|'  # NAME-02
DNS_NAME = re.compile(r"[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?")  # NAME-02


def computer_names(plan: Plan) -> Iterator[tuple[str, str, str]]:
    """Yield (path in the plan, type, computer name) for the cluster and for each node.

    The type is "cluster" or "node". The cluster is skipped if it has no name yet.
    """
    if plan.cluster.name:
        yield "cluster", "cluster", plan.cluster.name
    for node in plan.nodes:
        yield path("nodes", node.name), "node", node.name


@rule(
    Level.BLOCKER,
    title="Computer name longer than 15 characters",
    why="The cluster and each node need a NetBIOS name, which is limited to 15 characters.",
    remedy="Enter a name of 1 to 15 characters.",
    source=source("S-NAME"),
    facts=("NAME-01",),
)
def name_too_long(plan: Plan) -> Iterator[Problem | Unknown]:
    if not plan.cluster.name:
        yield Unknown("cluster", "name")
    for subject, kind, name in computer_names(plan):
        if len(name) > LONGEST_NAME:
            length = f"is {len(name)} characters long, but the maximum is {LONGEST_NAME}"
            yield Problem(subject, f"The {kind} name {name} {length}.")


def _invalid_name_reason(name: str) -> str | None:
    if name.isdigit():
        return "consists only of digits"
    characters = [character for character in FORBIDDEN_CHARACTERS if character in name]
    return f"contains “{' '.join(characters)}”" if characters else None


@rule(
    Level.BLOCKER,
    title="Invalid computer name",
    why="A computer name cannot contain certain special characters or consist only of digits.",
    remedy=(
        "Enter a name that contains at least one letter and uses only letters, digits and hyphens."
    ),
    source=source("S-NAME"),
    more_sources=(source("P-RENAME"),),
    facts=("NAME-02",),
    applies=lambda plan: any(computer_names(plan)),
)
def name_refused(plan: Plan) -> Iterator[Problem | Unknown]:
    for subject, kind, name in computer_names(plan):
        fault = _invalid_name_reason(name)
        if fault:
            yield Problem(
                subject, f"Windows will reject the {kind} name {name} because it {fault}."
            )


@rule(
    Level.UNSUPPORTED,
    title="Computer name not valid in DNS",
    why=(
        "A DNS host name can contain only letters, digits and hyphens, and it must not start or "
        "end with a hyphen."
    ),
    remedy=(
        "Use only letters, digits and hyphens in the name. Do not start or end the name with a "
        "hyphen."
    ),
    source=source("S-NAME"),
    facts=("NAME-02",),
    applies=lambda plan: any(computer_names(plan)),
)
def name_unfit_for_dns(plan: Plan) -> Iterator[Problem | Unknown]:
    for subject, kind, name in computer_names(plan):
        if _invalid_name_reason(name) or DNS_NAME.fullmatch(name):
            continue
        invalid_characters = dict.fromkeys(
            character for character in name if not re.match("[A-Za-z0-9-]", character)
        )
        labels = [
            "a space" if character.isspace() else f"“{character}”"
            for character in invalid_characters
        ]
        fault = (
            f"contains {join_names(labels)}"
            if invalid_characters
            else "starts or ends with a hyphen"
        )
        yield Problem(subject, f"The {kind} name {name} is not valid in DNS because it {fault}.")


@rule(
    Level.BLOCKER,
    title="Cluster and node have the same name",
    why=(
        "The cluster needs a network name of its own, so it cannot be created with a name that a "
        "node already uses."
    ),
    remedy="Give the cluster a name that no other computer uses.",
    source=source("PRACTICE"),
    facts=("NAME-03",),
    applies=lambda plan: bool(plan.cluster.name and plan.nodes),
)
def cluster_named_like_a_node(plan: Plan) -> Iterator[Problem | Unknown]:
    node = plan.node_by_name.get((plan.cluster.name or "").casefold())
    if node:
        message = f"The cluster and one of its nodes are both named {plan.cluster.name}."
        yield Problem("cluster", message)


@rule(
    Level.RISK,
    title="Cluster and VM have the same name",
    why=(
        "If the guest OS uses the VM name as its computer name, it conflicts with the cluster name "
        "in any domain or DNS zone that they share."
    ),
    remedy="Give the cluster a name that is not used by any VM.",
    source=source("DERIVED"),
    facts=("NAME-03",),
    applies=lambda plan: bool(plan.cluster.name and plan.vms),
)
def cluster_named_like_a_virtual_machine(plan: Plan) -> Iterator[Problem | Unknown]:
    name = (plan.cluster.name or "").casefold()
    if name in vm_by_name(plan):
        message = f"The cluster and a VM are both named {plan.cluster.name}."
        yield Problem("cluster", message)


@rule(
    until("2016", Level.BLOCKER),
    title="Distributed network name not available in this version",
    why=(
        "A distributed network name, which uses the nodes' IP addresses instead of a dedicated "
        "cluster IP address, requires Windows Server 2019 or later."
    ),
    remedy="Set “Cluster IP assignment” to “Static”, or use Windows Server 2019 or later.",
    source=source("W-CREATE"),
    facts=("NAME-05",),
)
def distributed_name_too_old(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a distributed network name on a version before Windows Server 2019."""
    version = plan.oldest_version
    if plan.cluster.addressing == "distributed" and not at_least(version, "2019"):
        message = (
            f"{version_name(version)} does not support a distributed network name for the cluster."
        )
        yield Problem("cluster", message, version, names_version=True)


@rule(
    Level.RISK,
    title="Client network without a cluster IP address",
    why=(
        "When you create the cluster, each network without DHCP must either be given a static "
        "cluster IP address or be explicitly ignored."
    ),
    remedy="Add a cluster IP address for each network that allows client connections.",
    source=source("PRACTICE"),
    more_sources=(source("P-NEWCLUSTER"),),
    source_note=(
        "The cmdlet reference also allows a network to be ignored instead of given an address."
    ),
    facts=("NAME-04", "NET-36"),
    applies=lambda plan: (
        plan.cluster.addressing == "dhcp"
        or (plan.cluster.addressing == "static" and bool(plan.cluster.addresses))
    ),
)
def client_network_without_cluster_address(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network that is open to clients but has no cluster IP address.

    Private and iSCSI networks are skipped. So are DHCP networks, where the cluster obtains its own
    address. Another rule reports a cluster that uses DHCP when its nodes do not.
    """
    if plan.cluster.addressing == "dhcp" and any(dhcp_without_dhcp_network(plan)):
        return
    networks_with_address = {address.network.casefold() for address in plan.cluster.addresses}
    for network in plan.networks:
        is_for_clients = (
            network.cluster_use == "cluster_and_client"
            and "iscsi" not in network.purposes
            and not is_private_network(network)
        )
        if (
            is_for_clients
            and not network.dhcp
            and network.name.casefold() not in networks_with_address
        ):
            message = (
                f"The network “{network.name}” allows client connections but has no cluster IP "
                "address."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    Level.BLOCKER,
    title="Cluster uses DHCP, but the nodes do not",
    why="If the nodes do not use DHCP, you cannot create the cluster without a static IP address.",
    remedy=(
        "Set “Cluster IP assignment” to “Static”, or configure the nodes to use DHCP on a client "
        "network."
    ),
    source=source("W-CREATE"),
    facts=("NAME-04",),
    applies=lambda plan: plan.cluster.addressing in (None, "dhcp"),
)
def dhcp_without_dhcp_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a cluster that gets its IP address by DHCP when no client network uses DHCP.

    As long as a value that is not set could make one of the nodes' networks a client network with
    DHCP, report an open question about that value instead.
    """
    if plan.cluster.addressing is None:
        yield Unknown("cluster", "addressing")
        return
    client_networks = [
        network for network in plan.networks if network.cluster_use == "cluster_and_client"
    ]
    if not client_networks or any(network.dhcp for network in client_networks):
        return
    questions = [
        Unknown(path("networks", network.name), "dhcp")
        for network in client_networks
        if network.dhcp is None
    ]
    for network in plan.networks:
        may_use_dhcp = network.dhcp in (True, None)
        has_nodes = bool(plan.connections_by_network[network.name.casefold()])
        if network.cluster_use is None and may_use_dhcp and has_nodes:
            questions.append(Unknown(path("networks", network.name), "cluster_use"))
    yield from questions
    if not questions:
        names = join_names(network.name for network in client_networks)
        message = (
            "The cluster is set to obtain its IP address through DHCP, but the nodes do not use "
            f"DHCP on any client network ({names})."
        )
        yield Problem("cluster", message)


@rule(
    Level.RISK,
    title="VM and node have the same name",
    why=(
        "If the guest OS uses the VM name as its computer name, it conflicts with the node's name "
        "in any domain or DNS zone that they share."
    ),
    remedy="Give the VM a name that is not used by any node.",
    source=source("DERIVED"),
    facts=("NAME-07", "NAME-03"),
    applies=lambda plan: bool(plan.nodes and plan.vms),
)
def virtual_machine_named_like_a_node(plan: Plan) -> Iterator[Problem | Unknown]:
    for name in vm_by_name(plan).keys() & plan.node_by_name.keys():
        vm = vm_by_name(plan)[name]
        message = f"A VM and a node are both named {vm.name}."
        yield Problem(path("vms", vm.name), message)


@rule(
    Level.ADVICE,
    title="Single-label domain name",
    why=(
        "A single-label domain needs additional configuration. By default, its members cannot "
        "locate domain controllers through DNS or register their own names."
    ),
    remedy="Enter the domain's full DNS name, such as corp.example.com.",
    source=source("S-NAME"),
    facts=("NAME-08",),
    applies=lambda plan: plan.directory.mode in ("domain", "ad_detached"),
)
def single_label_domain(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each domain name without a dot. Another rule reports a missing domain name."""
    if plan.directory.domain and "." not in plan.directory.domain:
        message = f"{plan.directory.domain} is a single-label domain name (it contains no dot)."
        yield Problem("directory", message)
    for node in plan.nodes:
        if node.domain and "." not in node.domain:
            message = f"{node.name} uses the single-label domain name {node.domain}."
            yield Problem(path("nodes", node.name), message)
