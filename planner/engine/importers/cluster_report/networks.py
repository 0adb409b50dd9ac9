"""Reads the networks from a cluster report into the plan."""

import ipaddress

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    identifier,
)
from planner.engine.importers.cluster_report.report import Values

USES: dict[str | int, str] = {
    0: "none",
    1: "cluster_only",
    3: "cluster_and_client",
    "none": "none",
    "cluster": "cluster_only",
    "clusterandclient": "cluster_and_client",
}


def read_networks(reading: Reading) -> None:
    """Read the cluster networks, matching them to the plan by subnet since names often differ."""
    reading.section = "networks"
    for reported in reading.cluster.rows("Get-ClusterNetwork") or ():
        subnet = _subnet(reported)
        name = reported.text("Name") or "Cluster network"
        if subnet is None:
            continue
        network = _find_or_add_network(reading, name, str(subnet))
        reading.put(network, "cluster_use", reported.choice("Role", USES))
        reading.networks[identifier(reported.text("Id"))] = network["name"]


def _find_or_add_network(reading: Reading, name: str, subnet: str) -> Part:
    """Return the network with this subnet, or one of this name that has none, or else a new one."""
    networks: list[Part] = reading.plan["networks"]
    for network in networks:
        if network.get("subnet") != subnet:
            continue
        if network["name"].casefold() != name.casefold():
            text = f"The network planned as {network['name']} is named “{name}” on the cluster."
            reading.remark(RemarkKind.NORMAL, path("networks", network["name"]), "name", text)
        return network

    namesake = find_by_name(networks, name)
    if namesake is not None and namesake.get("subnet") is None:
        namesake["subnet"] = subnet
        return namesake

    new_network: Part = {"name": free_name(name, networks), "subnet": subnet, "purposes": []}
    networks.append(new_network)
    return new_network


def _subnet(reported: Values) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    """Return a cluster network's subnet, or None if it is link-local, as a BMC's network is."""
    pairs = [(reported.text("Address"), reported.text("AddressMask"))]
    pairs += zip(reported.texts("Ipv6Addresses"), reported.texts("Ipv6PrefixLengths"), strict=False)
    for address, length in pairs:
        try:
            subnet = ipaddress.ip_network(f"{address}/{length}", strict=False)
        except ValueError:
            continue
        if not subnet.is_link_local:
            return subnet
    return None


def add_vm_networks(reading: Reading) -> None:
    """Add a network for each VLAN that VMs use and that no network in the plan has yet."""
    reading.section = "networks"
    networks = reading.plan["networks"]
    vlans = {nic.get("vlan") for vm in reading.plan["vms"] for nic in vm["nics"]} - {None}
    for vlan in sorted(vlans - {network.get("vlan") for network in networks}):
        name = free_name(f"VLAN {vlan}" if vlan else "VMs", networks)
        networks.append({"name": name, "vlan": vlan, "purposes": ["vm"], "cluster_use": "none"})


def guess_purposes(reading: Reading) -> None:
    """Infer the purposes of each network that has none from how the cluster uses it."""
    reading.section = "networks"
    plan = reading.plan
    iscsi = {port.get("network") for array in plan["storage"]["arrays"] for port in array["ports"]}
    is_s2d = plan["storage"].get("type") == "storage_spaces_direct"
    rdma = _rdma_networks(plan) if is_s2d else set()
    for network in plan["networks"]:
        if network["purposes"]:
            continue
        signs = {
            "management": bool(network.get("gateway")),
            "iscsi": network["name"] in iscsi,
            "smb": network["name"] in rdma,
            "cluster": network.get("cluster_use") == "cluster_only",
            "live_migration": network["name"] in plan["live_migration"]["networks"],
        }
        network["purposes"] = [purpose for purpose, applies in signs.items() if applies]


def _rdma_networks(plan: Part) -> set[str]:
    """Return the networks that a node reaches over an RDMA NIC, directly or through a switch."""
    networks = set()
    for node in plan["nodes"]:
        rdma_nics = [nic for nic in node["nics"] if nic.get("rdma") not in (None, "none")]
        rdma_teams = {nic.get("team") for nic in rdma_nics}
        rdma_adapters = {nic["name"] for nic in rdma_nics}
        for switch in plan["virtual_switches"]:
            if switch.get("via") in rdma_teams:
                rdma_adapters.add(switch["name"])
        for interface in node["interfaces"]:
            if interface["via"] in rdma_adapters:
                networks.add(interface["network"])
    return networks
