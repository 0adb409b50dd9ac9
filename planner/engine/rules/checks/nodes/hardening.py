"""Rules about security baselines and policies that keep a cluster from working."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import choices
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source

NO_CUSTOM_PACKAGES = ("cis_2025_v1", "no_custom_ssps")


def is_hardened(plan: Plan) -> bool:
    return bool(plan.host.hardening)


def _describe_hardening(plan: Plan, *settings: str) -> str:
    """Return text that lists which of the security hardening ``settings`` the hosts use.

    Each setting is listed by its display label. Return an empty string if the hosts use none of
    them.
    """
    labels = choices("Host", "hardening")
    return join_names(labels[setting] for setting in settings if setting in plan.host.hardening)


@rule(
    since("2016", Level.BLOCKER),
    title="Security hardening blocks the Cluster service",
    why=(
        "The security policy blocks the authentication package that the nodes use to verify each "
        "other's identity, so the cluster cannot start."
    ),
    remedy=(
        "Use version 2.0 or later of the CIS benchmark, or allow custom SSPs and APs in LSASS on "
        "the nodes."
    ),
    source=source("S-CIS"),
    facts=("HAS-01",),
    applies=is_hardened,
)
def stops_the_cluster_service(plan: Plan) -> Iterator[Problem | Unknown]:
    if settings := _describe_hardening(plan, *NO_CUSTOM_PACKAGES):
        message = (
            f"Security hardening on the hosts ({settings}) prevents the Cluster service from "
            "starting."
        )
        yield Problem("host", message, plan.oldest_version)


@rule(
    since("2012", Level.BLOCKER),
    title="Network logon denied to local accounts",
    why=(
        "The nodes authenticate to each other with the local CLIUSR account, so they cannot join "
        "the cluster if local accounts are denied network logon."
    ),
    remedy=(
        "On the nodes, deny network logon only to local accounts that are administrators "
        "(S-1-5-114)."
    ),
    source=source("S-CLIUSR"),
    facts=("SEC-01",),
    applies=is_hardened,
)
def local_accounts_denied(plan: Plan) -> Iterator[Problem | Unknown]:
    if "no_local_network_logon" in plan.host.hardening:
        message = (
            "A security policy prevents local accounts from accessing the nodes over the network."
        )
        yield Problem("host", message, plan.oldest_version)


@rule(
    {**until("2019", Level.UNSUPPORTED), "2022": Level.RISK},
    title="TLS 1.3 enabled in the registry",
    why=(
        "If TLS 1.3 is enabled in the registry, adding a node to the cluster can fail with error "
        "0x80090327. These registry keys are not supported before Windows Server 2022."
    ),
    remedy="Use the default TLS 1.3 settings on the nodes.",
    source=source("S-TLS13"),
    facts=("HAS-03",),
    applies=is_hardened,
)
def tls_1_3_forced(plan: Plan) -> Iterator[Problem | Unknown]:
    if "tls_1_3" in plan.host.hardening and not at_least(plan.oldest_version, "2025"):
        yield Problem(
            "host", "TLS 1.3 is enabled in the registry on the nodes.", plan.oldest_version
        )


@rule(
    {"2016": Level.RISK, "2019": Level.RISK},
    title="SMB signing or encryption over RDMA",
    why=(
        "In Windows Server 2016 and 2019, SMB signing and encryption disable RDMA direct data "
        "placement, which can significantly slow down Storage Spaces Direct and CSV traffic."
    ),
    remedy=(
        "Use Windows Server 2022 or later, or remove the requirement for SMB signing and "
        "encryption on the nodes."
    ),
    source=source("S-SMBSIGN"),
    facts=("HAS-04",),
    applies=is_hardened,
)
def slow_rdma(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report that SMB signing or encryption slows down RDMA on Windows Server 2016 and 2019."""
    features = {"smb_signing": "SMB signing", "smb_encryption": "SMB encryption"}
    required = join_names(name for key, name in features.items() if key in plan.host.hardening)
    version = plan.oldest_version
    has_rdma = any(nic.rdma not in (None, "none") for node in plan.nodes for nic in node.nics)
    if required and has_rdma and at_least(version, "2016") and not at_least(version, "2022"):
        yield Problem("host", f"The nodes use RDMA but also require {required}.", version)


@rule(
    Level.RISK,
    title="IPsec between the nodes",
    why=(
        "An IPsec policy refresh blocks network traffic until the security associations are "
        "renegotiated. If Active Directory is slow to respond, nodes can miss heartbeats and be "
        "removed from the cluster."
    ),
    remedy="Exempt the cluster networks from IPsec.",
    source=source("S-1135"),
    facts=("HAS-05",),
    applies=is_hardened,
)
def ipsec_between_nodes(plan: Plan) -> Iterator[Problem | Unknown]:
    if "ipsec" in plan.host.hardening:
        yield Problem("host", "The nodes require IPsec on the cluster networks.")


@rule(
    Level.ADVICE,
    title="IPv6 disabled on the nodes",
    why="IPv6 is a mandatory part of Windows, and some components may fail without it.",
    remedy="Enable IPv6 on the nodes. If necessary, use a policy to prefer IPv4 over IPv6.",
    source=source("S-IPV6"),
    facts=("NET-35",),
    applies=is_hardened,
)
def no_ipv6(plan: Plan) -> Iterator[Problem | Unknown]:
    if "no_ipv6" in plan.host.hardening:
        yield Problem("host", "IPv6 is disabled on the nodes.")
