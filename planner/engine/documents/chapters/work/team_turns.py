"""What each team must leave alone while a kept host runs VMs, and what it does at its turn."""

from collections.abc import Callable, Iterator, Sequence

from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import keeps_name, kept_hosts
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.plan_terms import BLOCK, needs_zones
from planner.engine.documents.chapters.configuration.shared_tables import rows_table
from planner.engine.documents.content.blocks import Block, Bullets, Callout, Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.host_turns import HostTurn, host_turns
from planner.engine.vm_moves.choices import source_platform

PROHIBITIONS = {
    "network": "Do not reconfigure or unplug the switch ports that a host uses",
    "storage": "Do not change a host's storage access, or give it access to the new volumes,",
    "directory": "Do not reset, move or delete a host's computer account or DNS records",
    "site": "Do not shut down, open, move or recable a host",
    "cabling": "This is the finished cabling. You can print all labels now, but do not recable or "
    "relabel a host",
}


def turn_warning(plan: Plan, sheet: str) -> Iterator[Callout]:
    if turns := host_turns(plan):
        text = (
            f"{PROHIBITIONS[sheet]} before its turn. Wait until the engineer confirms that the "
            "host is empty and shut down."
        )
        yield Callout(_warning_title(turns), text, is_warning=True)


def _warning_title(turns: Sequence[HostTurn]) -> str:
    nodes = all_names(natural_sorted(turn.node for turn in turns))
    state = "still runs VMs" if len(turns) == 1 else "still run VMs"
    renamed = [turn for turn in turns if not keeps_name(turn.host, turn.node)]
    if not renamed:
        return f"{nodes} {state}"
    identity = (
        f"{all_names(turn.node for turn in renamed)} "
        f"{'is the existing host' if len(renamed) == 1 else 'are the existing hosts'} "
        f"{all_names(turn.host for turn in renamed)}"
    )
    if len(renamed) < len(turns):
        return f"{nodes} {state} ({identity})"
    return f"{identity}, which {state}"


def turn_checklist(plan: Plan, info: DocumentInfo, team: str) -> Iterator[Block]:
    turns = host_turns(plan, info.dates)
    if not turns:
        return
    yield Text("For each host that becomes a node, in its turn", "heading")
    yield Bullets("", tuple(DUTIES[team](plan)), "box")
    has_new_names = not all(keeps_name(turn.host, turn.node) for turn in turns)
    rows = (
        (
            turn.host,
            turn.node if has_new_names else "",
            f"Task {turn.task.number}, {'after' if turn.joins_later else 'before'} the build",
            turn.task.when,
        )
        for turn in turns
    )
    yield from rows_table("", ("Existing host", "Becomes", "Turn", "Planned date"), rows)
    if team == "storage" and source_platform(plan) == "vmware":
        yield Text(
            "Keep every datastore's LUN until the engineer has detached it from the last ESXi "
            "host, because it holds the source VMs for a rollback."
        )


def _network_duties(_plan: Plan) -> Iterator[str]:
    yield (
        "The configuration of the host's switch ports is saved, and they are removed from any "
        "port channel that the host used."
    )
    yield "The node's ports have the VLANs and other settings on this sheet."


def _storage_duties(plan: Plan) -> Iterator[str]:
    if source_platform(plan) == "vmware":
        yield (
            "Before Windows Setup starts, the host is removed from the ESXi host group, zones and "
            "access rules of every array, because Windows can destroy a VMFS datastore that it "
            "sees. The datastores stay mapped to the other ESXi hosts."
        )
    else:
        yield "Before Windows Setup starts, any LUNs that the host used are masked from it."
    if any(host.boot_device == "san" for host, _ in kept_hosts(plan)):
        yield "A host that boots from the SAN has a new, empty boot LUN."
    if plan.has_storage(*BLOCK):
        zoned = "zoned, " if needs_zones(plan) else ""
        yield (
            f"After Setup, the node is {zoned}registered as a Windows host and added to the "
            "cluster's host group, where it sees the cluster's LUNs and the spare LUN."
        )
    if plan.has_storage("smb"):
        yield "After the node has joined the domain, its computer account can access the shares."


def _directory_duties(_plan: Plan) -> Iterator[str]:
    yield "A domain controller and a DNS server keep running on other servers."
    yield "The host's DNS records and any computer account are deleted before Setup starts."
    yield "A domain administrator is available for the node's account and any delegation."


def _site_duties(_plan: Plan) -> Iterator[str]:
    yield "The client has approved the host's erasure, and the VMs have a tested backup."
    yield "The host's parts and cables are on site, and the engineer can reach its BMC."


DUTIES: dict[str, Callable[[Plan], Iterator[str]]] = {
    "network": _network_duties,
    "storage": _storage_duties,
    "directory": _directory_duties,
    "site": _site_duties,
}
