"""Reads the virtual switches from a cluster report into the plan."""

from collections.abc import Callable, Iterable
from typing import Any

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    identifier,
)
from planner.engine.importers.cluster_report.report import Answers, Values

SWITCH_TYPES: dict[str | int, str] = {
    0: "private",
    1: "internal",
    2: "external",
    "private": "private",
    "internal": "internal",
    "external": "external",
}
BANDWIDTH_MODES: dict[str | int, str] = {
    0: "default",
    1: "weight",
    2: "absolute",
    3: "none",
    "default": "default",
    "weight": "weight",
    "absolute": "absolute",
    "none": "none",
}
BALANCING: dict[str | int, str] = {
    4: "hyper_v_port",
    5: "dynamic",
    "hypervport": "hyper_v_port",
    "dynamic": "dynamic",
}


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
            switch = find_by_name(switches, name)
            if switch is None:
                switch = _find_renamed_switch(reading, answers, reported, name)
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
    reported_names = {row.folded("Name") for row in answers.rows("Get-VMSwitch") or ()}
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
        if reading.switches.get(reported.folded("Name")) == switch["name"]
    }


def _read_switch(reading: Reading, switch: Part, responding_nodes: Iterable[Answers]) -> None:
    subject = path("virtual_switches", switch["name"])
    values_by_node = _switch_values_by_node(reading, switch, "Get-VMSwitch")
    advice = "VMs that use this virtual switch cannot run on the node or be migrated to it."
    for answers in responding_nodes:
        name = answers.name
        if name not in values_by_node:
            text = f"The virtual switch {switch['name']} is missing on {name}."
            reading.remark(
                RemarkKind.MISCONFIGURED, subject, f"missing on {name}", text, advice=advice
            )

    def put(field: str, read: Callable[[Values], Any], command: str = "Get-VMSwitch") -> None:
        rows = _switch_values_by_node(reading, switch, command)
        node_values = [(node, read(row)) for node, row in rows.items()]
        reading.put_common(switch, field, node_values, subject=subject, kind="VirtualSwitch")

    put("type", lambda row: row.choice("SwitchType", SWITCH_TYPES))
    if switch.get("type") == "external":
        put("allow_management_os", lambda row: row.flag("AllowManagementOS"))
        put("sr_iov", lambda row: row.flag("IovEnabled"))
        # Windows reports the mode that "default" resolved to.
        if switch.get("bandwidth_mode") != "default":
            put("bandwidth_mode", _bandwidth_mode)
    put("load_balancing", _load_balancing, "Get-VMSwitchTeam")


def _bandwidth_mode(switch: Values) -> str | None:
    return switch.choice("BandwidthReservationMode", BANDWIDTH_MODES)


def _load_balancing(team: Values) -> str | None:
    return team.choice("LoadBalancingAlgorithm", BALANCING)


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
