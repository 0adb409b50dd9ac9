"""Steps that add or remove a physical switch."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import fabric_of
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.change_plan.work import AddSwitch, RemoveSwitch
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.build_steps.model import NETWORK_TEAM, Step, once
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.change_steps.transition import RACK, Transition
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema import Switch


def add_switch(change: Transition, work: AddSwitch) -> Iterator[Step]:
    switch = work.switch
    how: list[Instruction] = [f"Mount and power on {switch.name}, and update its firmware."]
    if switch.kind == "ethernet":
        how += _connect_ethernet(change.after, switch)
    else:
        how.append("Configure it as on the storage team's sheet, and deny access outside zones.")
        how.append(Caution("Never link two fabrics. Within a fabric, use a unique domain ID."))
        fabric = fabric_of(change.after, switch.name)
        peers = [
            other.name
            for other in change.before.switches
            if fabric_of(change.after, other.name) == fabric
        ]
        if peers:
            how.append(f"Link it to {peers[0]}, and check that it has received the fabric's zones.")
    yield once(
        f"Install {switch.name}",
        RACK,
        key="install-switch",
        how=how,
        expected="Its configuration is saved, its links are up, and the cluster reports no error.",
    )


def _connect_ethernet(plan: Plan, switch: Switch) -> Iterator[Instruction]:
    yield "Before you cable it, set its VLANs, MTU and ports as on the network team's sheet."
    links = [link for link in switch_links(plan) if switch.name in (link.a, link.b)]
    if any(link.stacked for link in links):
        yield Caution(
            "Forming a stack can restart the running switch. Check the vendor's procedure first."
        )
    rows = [(link.b if link.a == switch.name else link.a, link.cables) for link in links]
    rows += [
        ("the client's network", uplink.cables)
        for uplink in uplinks(plan)
        if uplink.switch == switch.name
    ]
    if rows:
        yield Caution(
            "A loop or a new spanning tree root interrupts the running network. Keep the current "
            "root, and set up any port channel before you plug in its second cable."
        )
        cables = (f"{pluralize(count, 'cable')} to {end}" for end, count in rows)
        yield f"Connect {and_list(cables)}."


def remove_switch(change: Transition, work: RemoveSwitch) -> Iterator[Step]:
    yield once(
        f"Remove {work.switch.name}",
        NETWORK_TEAM,
        key="remove-switch",
        how=(
            Caution("Devices outside this plan may still depend on the switch."),
            "Check that only its links to other switches are active, and that no traffic needs "
            "them.",
            "Power it off, and leave it cabled until the cluster has passed validation.",
        ),
        expected=f"The VMs respond, and {health_check(change.after)}.",
    )
