"""Checks that each node has its iSCSI sessions, and will have them again after a restart."""

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.iscsi_targets import Connection, count_routes
from planner.engine.importers.cluster_report.reading import Part, Reading, RemarkKind


def check_sessions(reading: Reading, array: Part, connections: list[Connection]) -> None:
    """Check an array, given all nodes' connections to it."""
    has_other_addresses = not connections and any(map(count_routes, reading.report.nodes))
    is_unidentified = has_other_addresses and len(reading.plan["storage"]["arrays"]) == 1
    by_node = by_key((connection.node, connection) for connection in connections)
    portals_by_node = {name: _portals(own) for name, own in by_node.items()}
    used_keys = {connection.array_key for connection in connections if connection.is_up}
    for node, answers in reading.nodes:
        own = by_node.get(answers.name, [])
        subject = path("nodes", node["name"])
        is_read = (
            answers.has_read("Get-IscsiSession") and answers.rows("Get-IscsiSession") is not None
        )
        if not is_read or any(map(_lacks_address, own)):
            reading.health.record("path_lost", subject, None)
            reading.health.record("storage_disconnected", subject, None)
            continue
        peers = [portals for name, portals in portals_by_node.items() if name != answers.name]
        ports = _expected_ports(reading, array, node, own, peers)
        in_use = [connection for connection in own if connection.array_key in used_keys]
        loss = _find_loss(reading, array, node["name"], ports, in_use or own)
        # If the plan has the wrong addresses, that is drift and says nothing about the paths.
        _record_paths(reading, subject, own, None if is_unidentified else loss)
        _check_persistence(reading, array, node["name"], own)


def _lacks_address(connection: Connection) -> bool:
    return not connection.address and connection.session.flag("IsConnected") is not False


def _portals(connections: list[Connection]) -> set[str]:
    return {connection.address for connection in connections if connection.is_up}


def _has_vendor_dsm(reading: Reading) -> bool:
    """Return whether the array vendor's software opens sessions as it sees fit."""
    return bool(reading.plan["storage"]["mpio"].get("dsm") == "vendor")


def _is_guessed(reading: Reading, array: Part, port: Part) -> bool:
    names = ("storage", "arrays", array["name"], "ports", port["name"], "address")
    return reading.planned.is_existing and is_assumed(reading.planned, *names)


def _expected_ports(
    reading: Reading, array: Part, node: Part, own: list[Connection], peers: list[set[str]]
) -> list[Part]:
    """Return the array ports in a node's subnets, except those that only serve other nodes.

    With direct cables or a vendor's DSM, each node has an equal share of the ports.
    """
    networks = {interface["network"] for interface in node["interfaces"]}
    addresses = {interface.get("address") for interface in node["interfaces"]}
    listed = {connection.address for connection in own}
    for_others = {address for peer in peers for address in peer} - listed
    ports = []
    for port in array["ports"]:
        address = port.get("address")
        if address not in listed | for_others and _is_guessed(reading, array, port):
            continue
        is_reachable = port.get("network") in networks or address in listed
        if address and is_reachable and address not in addresses:
            ports.append(port)

    portals = _portals(own)
    connected_networks = {port.get("network") for port in ports if port["address"] in portals}
    has_full_share = all(len(portals) >= len(peer) for peer in peers)
    has_own_ports = reading.planned.is_existing and all(map(portals.isdisjoint, peers))
    if not has_full_share or not (has_own_ports or _has_vendor_dsm(reading)):
        return ports
    return [
        port
        for port in ports
        if port["address"] not in for_others or port.get("network") not in connected_networks
    ]


def _find_loss(
    reading: Reading, array: Part, node: str, ports: list[Part], connections: list[Connection]
) -> str | None:
    """Remark on each missing session, and return a sentence that sums them up, or None."""
    portals = _portals(connections)
    lost_ports = [port for port in ports if port["address"] not in portals]
    count = len(ports) - len(lost_ports)
    if count:
        verb = "is" if count == 1 else "are"
        advice = f"Only {count} of {len(ports)} storage paths {verb} still available."
    else:
        advice = "No storage paths are available."
    for port in lost_ports:
        address = "" if port["name"] == port["address"] else f" ({port['address']})"
        text = f"{node} has no iSCSI session with {port['name']}{address} on {array['name']}."
        port_path = path("storage", "arrays", array["name"], "ports", port["name"])
        reading.remark(RemarkKind.FAULT, port_path, f"session of {node}", text, advice=advice)

    if lost_ports:
        return f"It was connected to {count} of {len(ports)} iSCSI portals."
    if not _has_broken_session(connections):
        return None
    text = f"{node} has a disconnected iSCSI session with {array['name']}."
    advice = "Check the cables, the switch ports and the array's ports."
    topic = f"session to {array['name']}"
    reading.remark(RemarkKind.FAULT, path("nodes", node), topic, text, advice=advice)
    return "An iSCSI session was disconnected."


def _record_paths(
    reading: Reading, subject: str, connections: list[Connection], loss: str | None
) -> None:
    if loss:
        has_path = bool(_portals(connections))
        reading.health.record("path_lost", subject, has_path, loss)
        reading.health.record("storage_disconnected", subject, not has_path)
        return
    states = [connection.session.flag("IsConnected") for connection in connections]
    is_read = bool(states) and None not in states
    reading.health.record("path_lost", subject, False if is_read else None)
    reading.health.record("storage_disconnected", subject, False if any(states) else None)


def _has_broken_session(connections: list[Connection]) -> bool:
    """Return whether a session is down, and no other one connects the same addresses."""
    routes = by_key(
        ((connection.array_key, connection.source, connection.address), connection.is_up)
        for connection in connections
    )
    return not all(any(states) for states in routes.values())


def _check_persistence(
    reading: Reading, array: Part, node: str, connections: list[Connection]
) -> None:
    flags_by_portal = by_key(
        (connection.address, connection.session.flag("IsPersistent"))
        for connection in connections
        if connection.is_up
    )
    total = len(flags_by_portal)
    if not total:
        return
    lost = sum(set(flags) == {False} for flags in flags_by_portal.values())
    kept = sum(any(flags) for flags in flags_by_portal.values())
    subject = path("nodes", node)
    if not lost or (lost < total and _has_vendor_dsm(reading)):
        is_read = kept + lost == total
        reading.health.record("session_not_persistent", subject, False if is_read else None)
        return
    if lost == total:
        text = f"{node} will not reconnect to {array['name']} automatically after a restart."
        detail = "It would have no storage path after a restart."
    else:
        share = f"only {total - lost} of {total} iSCSI portals"
        text = f"{node} will reconnect to {share} on {array['name']} after a restart."
        detail = f"It would reconnect to {share}."
    reading.health.record("session_not_persistent", subject, True, detail)
    array_path = path("storage", "arrays", array["name"])
    advice = "Make the iSCSI sessions persistent."
    reading.remark(RemarkKind.FAULT, array_path, f"persistent on {node}", text, advice=advice)
