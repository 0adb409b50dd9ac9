"""How the nodes resolve each other's names and the cluster name."""

from planner.engine.core.plan import Plan
from planner.engine.schema import Network


def dns_servers(plan: Plan, network: Network) -> tuple[str, ...]:
    """Return the DNS servers to set on a network's adapters.

    A static management network that lists none of its own uses those of the directory.
    """
    inherits = _needs_servers(network) and not plan.is_existing
    return network.dns_servers or (plan.directory.dns_servers if inherits else ())


def lacks_dns_servers(plan: Plan, network: Network) -> bool:
    """Return whether a network's adapters need DNS servers that the plan does not name."""
    return _needs_servers(network) and not dns_servers(plan, network) and not uses_hosts_files(plan)


def _needs_servers(network: Network) -> bool:
    return "management" in network.purposes and not network.dhcp


def uses_hosts_files(plan: Plan) -> bool:
    """Return whether the nodes depend on hosts files: a workgroup that lists no DNS server."""
    return (
        plan.directory.mode == "workgroup"
        and not plan.directory.dns_servers
        and not any(network.dns_servers for network in plan.networks)
    )
