"""Reads networks, NIC teams and virtual switches from a cluster report into the plan."""

import ipaddress
import re
from collections.abc import Iterable
from typing import Any

from planner.core.paths import path
from planner.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    identifier,
)
from planner.importers.cluster_report.report import Answers, Values

USES: dict[str | int, str] = {
    0: "none",
    1: "cluster_only",
    3: "cluster_and_client",
    "none": "none",
    "cluster": "cluster_only",
    "clusterandclient": "cluster_and_client",
}
SWITCH_TYPES: dict[str | int, str] = {
    0: "private",
    1: "internal",
    2: "external",
    **{name: name for name in ("private", "internal", "external")},
}
BANDWIDTH_MODES: dict[str | int, str] = {
    0: "default",
    1: "weight",
    2: "absolute",
    3: "none",
    **{name: name for name in ("default", "weight", "absolute", "none")},
}
BALANCING: dict[str | int, str] = {
    4: "hyper_v_port",
    5: "dynamic",
    "hypervport": "hyper_v_port",
    "dynamic": "dynamic",
}
TEAM_MODES: dict[str | int, str] = {
    0: "static",
    1: "switch_independent",
    2: "lacp",
    "static": "static",
    "switchindependent": "switch_independent",
    "lacp": "lacp",
}
# Windows translates "Microsoft Network Adapter Multiplexor Driver".
TEAM_ADAPTER = re.compile(r"teamed-interface|multiplex", re.IGNORECASE)


def read_networks(reading: Reading) -> None:
    """Read the cluster networks, matching them to the plan by subnet since names often differ."""
    reading.section = "networks"
    networks = reading.plan["networks"]
    for reported in reading.cluster.rows("Get-ClusterNetwork") or ():
        subnet, name = _subnet(reported), reported.text("Name") or "Cluster network"
        if subnet is None:
            continue
        network = next(
            (network for network in networks if network.get("subnet") == str(subnet)), None
        )
        if network is None:
            network = find_by_name(networks, name)
            if network is not None and network.get("subnet") is None:
                network["subnet"] = str(subnet)
            else:
                network = {"name": free_name(name, networks), "subnet": str(subnet), "purposes": []}
                networks.append(network)
        elif network["name"].casefold() != name.casefold():
            text = f"The network planned as {network['name']} is named “{name}” on the cluster."
            reading.remark(RemarkKind.NORMAL, path("networks", network["name"]), "name", text)
        reading.put(network, "cluster_use", reported.choice("Role", USES))
        reading.networks[identifier(reported.text("Id"))] = network["name"]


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


def read_switches(reading: Reading) -> None:
    """Update the plan's virtual switches from the cluster report, adding any that are new.

    Switches are matched by name or else by their NICs. A setting that differs between nodes is
    recorded as a deviation.
    """
    reading.section = "adapters"
    switches = reading.plan["virtual_switches"]
    responding_nodes = [
        answers for answers in reading.report.nodes if answers.rows("Get-VMSwitch") is not None
    ]
    for answers in responding_nodes:
        for reported in answers.rows("Get-VMSwitch") or ():
            name = reported.text("Name") or "Virtual switch"
            if name.casefold() in reading.switches:
                continue
            switch = find_by_name(switches, name) or _find_renamed_switch(
                reading, answers, reported, name
            )
            if switch is None:
                switch = {"name": free_name(name, switches)}
                switches.append(switch)
            reading.switches[name.casefold()] = switch["name"]
    for switch in switches:
        _read_switch(reading, switch, responding_nodes)


def _find_renamed_switch(
    reading: Reading, answers: Answers, reported: Values, name: str
) -> Part | None:
    """Return the planned virtual switch that was renamed to ``name``, and record a remark.

    A switch counts as renamed if it has the same NICs and its planned name no longer exists on the
    node. Return None if there is no such switch.
    """
    reported_names = {
        (row.text("Name") or "").casefold() for row in answers.rows("Get-VMSwitch") or ()
    }
    node = find_by_name(reading.plan["nodes"], answers.name)
    members = {uplink.casefold() for uplink in uplinks(answers, reported) or ()}
    for switch in reading.plan["virtual_switches"]:
        if switch["name"].casefold() in reported_names or node is None or not members:
            continue
        uplink_names = {
            nic["name"].casefold()
            for nic in node["nics"]
            if switch.get("via") in (nic["name"], nic.get("team"))
        }
        if uplink_names == members:
            text = (
                f"The virtual switch planned as {switch['name']} is named “{name}” on the cluster."
            )
            subject = path("virtual_switches", switch["name"])
            reading.remark(RemarkKind.RENAMED, subject, "name", text)
            renamed_switch: Part = switch
            return renamed_switch
    return None


def _switch_values_by_node(reading: Reading, switch: Part, command: str) -> dict[str, Values]:
    """Map each node's name to what the cmdlet ``command`` reported there for ``switch``.

    ``switch`` is a virtual switch in the plan. Nodes that did not report it are omitted.
    """
    return {
        answers.name: reported
        for answers in reading.report.nodes
        for reported in answers.rows(command) or ()
        if reading.switches.get((reported.text("Name") or "").casefold()) == switch["name"]
    }


def _read_switch(reading: Reading, switch: Part, responding_nodes: Iterable[Answers]) -> None:
    subject, values_by_node = (
        path("virtual_switches", switch["name"]),
        _switch_values_by_node(reading, switch, "Get-VMSwitch"),
    )
    advice = "VMs that use this virtual switch cannot run on the node or be migrated to it."
    for name in [
        answers.name for answers in responding_nodes if answers.name not in values_by_node
    ]:
        text = f"The virtual switch {switch['name']} is missing on {name}."
        reading.remark(RemarkKind.FAULT, subject, f"missing on {name}", text, "", advice)

    def put(field: str, values: dict[str, Any]) -> None:
        reading.put_common(switch, field, values.items(), subject=subject, kind="VirtualSwitch")

    put(
        "type",
        {
            name: values.choice("SwitchType", SWITCH_TYPES)
            for name, values in values_by_node.items()
        },
    )
    external = {
        name: values for name, values in values_by_node.items() if switch.get("type") == "external"
    }
    put(
        "allow_management_os",
        {name: values.flag("AllowManagementOS") for name, values in external.items()},
    )
    put("sr_iov", {name: values.flag("IovEnabled") for name, values in external.items()})
    modes = {
        name: values.choice("BandwidthReservationMode", BANDWIDTH_MODES)
        for name, values in external.items()
    }
    # Windows reports the mode that "default" resolved to
    if switch.get("bandwidth_mode") != "default":
        put("bandwidth_mode", modes)
    teams = _switch_values_by_node(reading, switch, "Get-VMSwitchTeam").items()
    put(
        "load_balancing",
        {name: values.choice("LoadBalancingAlgorithm", BALANCING) for name, values in teams},
    )


def uplinks(answers: Answers, switch: Values) -> tuple[str, ...] | None:
    """Return the names of a virtual switch's uplink adapters, or None if they are unknown.

    Windows Server 2016 does not report adapter GUIDs for a switch. In that case, if there is only
    one external switch, all adapters with an enabled switch binding belong to it.
    """
    adapters = answers.rows("Get-NetAdapter") or ()
    names = {identifier(nic.text("InterfaceGuid")): nic.text("Name") or "" for nic in adapters}
    uplink_names = [names.get(identifier(guid)) for guid in switch.texts("NetAdapterInterfaceGuid")]
    if uplink_names and all(uplink_names):
        return tuple(name for name in uplink_names if name)
    external = [
        row
        for row in answers.rows("Get-VMSwitch") or ()
        if row.choice("SwitchType", SWITCH_TYPES) == "external"
    ]
    bindings = answers.rows("Get-NetAdapterBinding")
    if len(external) != 1 or bindings is None:
        return None
    return tuple(
        binding.text("Name") or ""
        for binding in bindings
        if binding.text("ComponentID") == "vms_pp" and binding.flag("Enabled")
    )


def read_teams(reading: Reading) -> None:
    """Read the team membership of each NIC and the uplink of each virtual switch.

    A SET team has no name in Windows, so it keeps its planned name or is named after its switch.
    """
    reading.section = "adapters"
    teams, switches = reading.plan["teams"], reading.plan["virtual_switches"]
    for node, answers in reading.nodes:
        lbfo = answers.rows("Get-NetLbfoTeam") or ()
        team_by_adapter: dict[str, str | None] = {}
        for reported in lbfo:
            team = find_by_name(teams, reported.text("Name"))
            if team is None:
                team = {"name": free_name(reported.text("Name") or "Team", teams), "kind": "lbfo"}
                teams.append(team)
            reading.put(team, "mode", reported.choice("TeamingMode", TEAM_MODES))
            team_by_adapter |= {
                member.casefold(): team["name"] for member in reported.texts("Members")
            }
        is_certain = answers.has_read("Get-NetLbfoTeam") and answers.has_read("Get-VMSwitch")
        for reported in answers.rows("Get-VMSwitch") or ():
            switch = find_by_name(
                switches, reading.switches.get((reported.text("Name") or "").casefold())
            )
            uplink_names = uplinks(answers, reported)
            if switch is None or uplink_names is None:
                is_certain = is_certain and uplink_names is not None
                continue
            if reported.flag("EmbeddedTeamingEnabled"):
                team_by_adapter |= dict.fromkeys(
                    map(str.casefold, uplink_names), _set_team(reading, switch)
                )
            elif len(uplink_names) == 1:
                _set_uplink(reading, node, answers, switch, uplink_names[0])
        if is_certain:
            _set_team_members(reading, node, team_by_adapter)


def _set_team(reading: Reading, switch: Part) -> str:
    teams = reading.plan["teams"]
    team = find_by_name(teams, switch.get("via"))
    if team is None:
        team = {"name": free_name(f"{switch['name']} team", teams), "mode": "switch_independent"}
        teams.append(team)
        switch["via"] = team["name"]
    reading.put(team, "kind", "set")
    return str(team["name"])


def _set_uplink(reading: Reading, node: Part, answers: Answers, switch: Part, adapter: str) -> None:
    """Set a virtual switch's uplink to the LBFO team or single NIC that it is bound to.

    This is only for switches that do not use SET.
    """
    nics = {
        (team_nic.text("Name") or "").casefold(): team_nic
        for team_nic in answers.rows("Get-NetLbfoTeamNic") or ()
    }
    reported = nics.get(adapter.casefold())
    team = find_by_name(reading.plan["teams"], reported.text("Team")) if reported else None
    if reported is not None and team is not None:
        reading.put(switch, "via", team["name"])
        reading.put(switch, "uplink_vlan", reported.integer("VlanID") or None)
        return
    nic = reading.nics.get((node["name"].casefold(), adapter.casefold()))
    if nic is not None:
        reading.put(switch, "via", nic)


def _set_team_members(reading: Reading, node: Part, team_by_adapter: dict[str, str | None]) -> None:
    names = {
        planned: adapter
        for (owner, adapter), planned in reading.nics.items()
        if owner == node["name"].casefold()
    }
    hidden = {
        team["name"]
        for team in reading.plan["teams"]
        if team.get("kind") == "vendor" or _is_hidden(reading, node, team["name"])
    }
    for nic in node["nics"]:
        adapter = names.get(nic["name"])
        if adapter is not None and nic.get("team") not in hidden:
            reading.counts[reading.section] += 1
            nic["team"] = team_by_adapter.get(adapter)


def _is_hidden(reading: Reading, node: Part, team: str) -> bool:
    """Return whether a planned NIC team seems to exist on a node that reports no LBFO teams.

    It does if the node has an IP interface with the team's name, or if a virtual switch that is
    planned on this team is bound to a team adapter.
    """
    answers = reading.answers[node["name"].casefold()]
    if answers.rows("Get-NetLbfoTeam"):
        return False
    aliases = {row.text("InterfaceAlias") for row in answers.rows("Get-NetIPAddress") or ()}
    switches_on_team = {
        switch["name"] for switch in reading.plan["virtual_switches"] if switch.get("via") == team
    }
    return team in aliases or any(
        reading.switches.get((switch.text("Name") or "").casefold()) in switches_on_team
        and not switch.flag("EmbeddedTeamingEnabled")
        and TEAM_ADAPTER.search(switch.text("NetAdapterInterfaceDescription") or "")
        for switch in answers.rows("Get-VMSwitch") or ()
    )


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
    networks = set()
    for node in plan["nodes"]:
        rdma = {nic["name"] for nic in node["nics"] if nic.get("rdma") not in (None, "none")}
        rdma |= {
            switch["name"]
            for switch in plan["virtual_switches"]
            if any(
                nic.get("team") == switch.get("via") for nic in node["nics"] if nic["name"] in rdma
            )
        }
        networks |= {
            interface["network"] for interface in node["interfaces"] if interface["via"] in rdma
        }
    return networks
