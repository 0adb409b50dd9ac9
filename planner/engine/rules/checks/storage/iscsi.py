"""Rules about iSCSI: names, portals, authentication and the Windows iSCSI Target Server."""

import re
from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.connections.storage_paths import (
    certain_paths,
    storage_hbas,
    windows_servers,
)
from planner.engine.core.editing.derived_values import MICROSOFT_IQN
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.vendor_conditions import VendorCondition, condition_for, vendor_conditions
from planner.engine.schema import StorageArray

# RFC 3720: iqn.yyyy-mm.reversed-domain[:anything], eui.16 digits, naa.16 or 32 digits.
NAME = re.compile(
    r"iqn\.\d{4}-(?:0[1-9]|1[0-2])\.[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?(?::\S+)?"
    r"|eui\.[0-9a-f]{16}"
    r"|naa\.[0-9a-f]{16}(?:[0-9a-f]{16})?",
    re.IGNORECASE,
)
MAX_NAME_LENGTH = 223
MAX_TARGET_LUNS = 256  # STO-ITGT-05, for each target
MAX_TARGET_SESSIONS = 544
MAX_TARGET_PATHS = 4
MAX_TARGET_SERVERS = 8  # members of one clustered target


def on_iscsi(plan: Plan) -> bool:
    return plan.has_storage("iscsi")


def windows_targets(plan: Plan) -> list[StorageArray]:
    """Return the arrays that are Windows servers running the iSCSI Target Server role."""
    return [array for array in windows_servers(plan) if plan.type_of(array) == "iscsi"]


def count_servers(array: StorageArray) -> int:
    """Return how many Windows servers make up a storage array that runs iSCSI Target Server.

    Each distinct controller name on the array's ports stands for one server.
    """
    return len({port.controller.casefold() for port in array.ports if port.controller})


def on_windows_target(plan: Plan) -> bool:
    return on_iscsi(plan) and bool(windows_targets(plan))


@rule(
    Level.ADVICE,
    title="iSCSI without CHAP",
    why=(
        "Without CHAP, the array does not authenticate initiators, so access control depends on "
        "network isolation and on names or addresses that can be spoofed."
    ),
    remedy=(
        "Enable one-way or mutual CHAP, or isolate iSCSI traffic in its own VLAN without a gateway."
    ),
    source=source("PRACTICE"),
    facts=("STO-ISCSI-13",),
    applies=on_iscsi,
)
def no_chap(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI array without CHAP, or an open question if the setting is missing."""
    for array in plan.arrays_of("iscsi"):
        if array.chap is None:
            yield Unknown(array_subject(array), "chap")
        elif array.chap == "none":
            message = (
                f"CHAP is disabled on {array.name}, so the array accepts any initiator that "
                "presents a known IQN."
            )
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="Invalid iSCSI name",
    why=(
        "If an iSCSI name is invalid, the initiator will reject it or the name configured on the "
        "array will not match any node."
    ),
    remedy="Enter a valid iSCSI name, such as iqn.1991-05.com.microsoft:hv01.example.com.",
    source=source("PRACTICE"),
    source_note=(
        "The rule accepts names in the iqn., eui. and naa. formats with up to 223 characters."
    ),
    facts=("STO-ISCSI-08", "STO-ISCSI-09"),
    applies=on_iscsi,
)
def malformed_name(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each invalid iSCSI initiator or target name.

    Another rule reports open questions for missing initiator names. A target name is optional
    because nodes discover it through the portal.
    """
    for node in plan.nodes:
        yield from _check_name(path("nodes", node.name), node.name, node.iscsi_initiator)
    for array in plan.arrays_of("iscsi"):
        yield from _check_name(array_subject(array), array.name, array.target)


def _check_name(subject: str, owner: str, name: str | None) -> Iterator[Problem]:
    if name is None:
        return
    if not NAME.fullmatch(name) or len(name) > MAX_NAME_LENGTH:
        yield Problem(subject, f"{owner} has an invalid iSCSI name: {name}.")


@rule(
    Level.ADVICE,
    title="IQN contains a different computer name",
    why=(
        "If the IQN does not match the node name, the array may present LUNs to the wrong "
        "initiator."
    ),
    remedy=(
        "Rename the server before you connect it to the array, and then copy the server's IQN "
        "from iSCSI Initiator."
    ),
    source=source("PRACTICE"),
    source_note="By default, Windows builds the IQN from the computer name.",
    facts=("STO-ISCSI-08", "STO-ISCSI-09"),
    applies=on_iscsi,
)
def name_of_another_host(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose default Microsoft IQN contains a different computer name."""
    for node in plan.nodes:
        name = (node.iscsi_initiator or "").casefold()
        if not name.startswith(MICROSOFT_IQN):
            continue
        host = name.removeprefix(MICROSOFT_IQN).partition(".")[0]
        if host != node.name.casefold():
            message = (
                f"The IQN of {node.name} ({node.iscsi_initiator}) contains a different computer "
                f"name, {host}."
            )
            yield Problem(path("nodes", node.name), message)


@rule(
    Level.RISK,
    title="Array port without an IP address",
    why=(
        "Nodes connect to the array by IP address, so a port without an address cannot provide a "
        "storage path."
    ),
    remedy="Set “IP address” for each iSCSI port on the array.",
    source=source("PRACTICE"),
    facts=("STO-ISCSI-20",),
    applies=on_iscsi,
)
def portal_without_address(plan: Plan) -> Iterator[Problem | Unknown]:
    for array in plan.arrays_of("iscsi"):
        dormant = dormant_ports(array)
        for port in array.ports:
            network = plan.network_by_name.get((port.network or "").casefold())
            uses_dhcp = network is not None and network.dhcp
            if port.address is None and port not in dormant and not uses_dhcp:
                subject = path("storage", "arrays", array.name, "ports", port.name)
                yield Unknown(subject, "address")


@rule(
    Level.RISK,
    title="iSCSI HBA without a network or address",
    why="An iSCSI HBA has its own IP address, which is set in its firmware and not in Windows.",
    remedy="Set “iSCSI network” and “iSCSI address” for each iSCSI HBA port.",
    source=source("PRACTICE"),
    applies=on_iscsi,
)
def hba_without_address(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        for hba in storage_hbas(plan, node, "iscsi"):
            network = plan.network_by_name.get((hba.network or "").casefold())
            subject = path("nodes", node.name, "hbas", hba.name)
            if network is None:
                yield Unknown(subject, "network")
            elif hba.address is None and not network.dhcp:
                yield Unknown(subject, "address")


@rule(
    Level.RISK,
    title="iSCSI target runs on a single Windows server",
    why=(
        "Microsoft suggests a clustered iSCSI target where high availability matters. If the only "
        "target server fails or restarts, all nodes lose access to their disks."
    ),
    remedy=(
        "For production, use a storage array with two controllers or a clustered iSCSI target. A "
        "single iSCSI target server is suitable only for a lab."
    ),
    source=source("W-ITGT"),
    facts=("STO-ITGT-01", "STO-ITGT-02"),
    applies=on_windows_target,
)
def windows_target(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI array that is a single Windows server.

    An array with several controllers represents a cluster of such servers and is exempt.
    """
    for array in windows_targets(plan):
        if count_servers(array) > 1:
            continue
        product = " ".join(filter(None, (array.vendor, array.model)))
        yield Problem(
            array_subject(array),
            f"The iSCSI target {array.name} runs on a single server ({product}).",
        )


@rule(
    since("2012", Level.UNSUPPORTED),
    title="iSCSI Target Server limit exceeded",
    why=(
        "iSCSI Target Server supports up to 256 LUNs and 544 sessions per target (128 and 512 in "
        "Windows Server 2012), and up to 4 MPIO paths."
    ),
    remedy="Reduce the number of LUNs or storage paths, or use a different type of array.",
    source=source("W-ITLIM"),
    source_note=(
        "The plan does not record the target's Windows Server version, so the rule applies the "
        "higher limits. Windows enforces the LUN limit, but not the path limit."
    ),
    facts=("STO-ITGT-05", "LIM-26"),
    applies=on_windows_target,
)
def windows_target_overloaded(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Windows iSCSI target that exceeds its LUN, session or path limit.

    Paths that are not fully planned yet do not count.
    """
    for array in windows_targets(plan):
        counts = {node.name: len(certain_paths(plan, node, array)) for node in plan.nodes}
        busiest_node = max(counts, key=lambda name: counts[name], default=None)
        luns = len(volumes_by_array(plan)[array.name.casefold()])
        if luns > MAX_TARGET_LUNS:
            message = (
                f"{array.name} has {luns} LUNs, but iSCSI Target Server supports no more than "
                f"{MAX_TARGET_LUNS} per target (128 in Windows Server 2012)."
            )
            yield Problem(array_subject(array), message)
        if sum(counts.values()) > MAX_TARGET_SESSIONS:
            sessions = pluralize(sum(counts.values()), "iSCSI session")
            message = (
                f"{array.name} has {sessions}, but iSCSI Target Server supports no more than "
                f"{MAX_TARGET_SESSIONS} per target (512 in Windows Server 2012)."
            )
            yield Problem(array_subject(array), message)
        if busiest_node is not None and counts[busiest_node] > MAX_TARGET_PATHS:
            message = (
                f"{busiest_node} has {counts[busiest_node]} paths to {array.name}, but iSCSI "
                f"Target Server supports no more than {MAX_TARGET_PATHS} per node."
            )
            yield Problem(array_subject(array), message)


@rule(
    since("2012", Level.UNSUPPORTED),
    title="Too many servers in a clustered iSCSI target",
    why="iSCSI Target Server supports clusters of up to 8 servers (5 in Windows Server 2012).",
    remedy=(
        "Use fewer servers for the iSCSI target. Two servers are enough to tolerate one failure."
    ),
    source=source("W-ITLIM"),
    source_note=(
        "The plan does not record the target's Windows Server version, so the rule applies the "
        "higher limit."
    ),
    facts=("STO-ITGT-03",),
    applies=on_windows_target,
)
def too_many_target_servers(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered Windows iSCSI target with more than 8 servers.

    The plan does not record these servers' version, so the higher limit applies.
    """
    for array in windows_targets(plan):
        servers = count_servers(array)
        if servers > MAX_TARGET_SERVERS:
            message = (
                f"{array.name} consists of {servers} servers, but a clustered iSCSI target "
                f"supports no more than {MAX_TARGET_SERVERS} (5 if it runs Windows Server 2012)."
            )
            yield Problem(array_subject(array), message)


def _with_session_limit(plan: Plan) -> list[tuple[StorageArray, VendorCondition]]:
    """Return the iSCSI arrays whose vendor limits the number of iSCSI sessions per node.

    Each array is paired with the ``VendorCondition`` that holds the limit. Some vendors set such a
    limit for Windows failover clusters.
    """
    conditions = (
        (array, condition_for("iscsi_sessions", array.vendor, array.model))
        for array in plan.arrays_of("iscsi")
    )
    return [(array, condition) for array, condition in conditions if condition]


@rule(
    Level.UNSUPPORTED,
    title="More iSCSI sessions than the vendor supports",
    why=(
        "The array vendor limits the number of iSCSI sessions when persistent reservations are "
        "used, and failover clusters require these reservations."
    ),
    remedy="Connect each node to only one port on each controller, or use Fibre Channel.",
    source=vendor_conditions("iscsi_sessions")[0].source,
    facts=("STO-ISCSI-17",),
    applies=lambda plan: bool(_with_session_limit(plan)),
)
def more_sessions_than_supported(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes with more iSCSI sessions to an array or controller than its vendor supports."""
    for array, condition in _with_session_limit(plan):
        yield from _check_session_limit(plan, array, condition)


def _check_session_limit(
    plan: Plan, array: StorageArray, condition: VendorCondition
) -> Iterator[Problem | Unknown]:
    """Report the nodes that exceed a vendor's session limit for an array or for each controller.

    A limit per controller can be exceeded only if a node's total exceeds it. Only then are the
    sessions counted by controller, and ports without a controller become open questions.
    """
    max_sessions = condition.values["most"]
    is_per_controller = condition.values["per"] == "controller"
    too_many: dict[str, int] = {}  # session counts by node name
    ports_without_controller: set[str] = set()
    for node in plan.nodes:
        ports = [session.target for session in certain_paths(plan, node, array)]
        sessions = len(ports)
        if is_per_controller and sessions > max_sessions:
            ports_without_controller.update(port.name for port in ports if not port.controller)
            sessions_by_controller = Counter(port.controller for port in ports)
            sessions = max(sessions_by_controller.values())
        if sessions > max_sessions:
            too_many[node.name] = sessions

    for name in sorted(ports_without_controller):
        yield Unknown(path("storage", "arrays", array.name, "ports", name), "controller")
    if too_many and not ports_without_controller:
        target = f"the same controller on {array.name}" if is_per_controller else array.name
        scope = "to each controller" if is_per_controller else "to the array"
        verb = "has" if len(too_many) == 1 else "each have"
        message = (
            f"{join_names(too_many)} {verb} {max(too_many.values())} iSCSI sessions to {target}, "
            f"but {condition.vendor} supports only {pluralize(max_sessions, 'session')} from a "
            f"node {scope}."
        )
        yield Problem(array_subject(array), message)
