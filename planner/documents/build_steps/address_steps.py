"""Build steps that name the NICs and assign IP addresses to physical and virtual adapters."""

from collections.abc import Iterator, Sequence
from functools import partial

from planner.core.formatting import and_list
from planner.core.name_resolution import dns_servers, lacks_dns_servers
from planner.core.plan import Connection, Plan
from planner.documents.build_steps.address_commands import (
    address_commands,
    is_moved_by_atc,
    temporary_commands,
)
from planner.documents.build_steps.command_line import command, netsh
from planner.documents.build_steps.connections import is_tagged, temporary_interface
from planner.documents.build_steps.manual_settings import (
    adapter_order,
    frame_size,
    in_driver,
    unbind_smb,
)
from planner.documents.build_steps.model import Step, each_node, run
from planner.documents.build_steps.node_data import rdma_settings
from planner.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    first_connections,
    interface_alias,
    is_2008r2,
)
from planner.documents.build_steps.repetition import Variable, per_node
from planner.schema import Node

SET_ADDRESSES = "Set-IP-addresses.ps1"


def management_access(plan: Plan) -> Iterator[Step]:
    """Yield the steps that put a node on the management network before Hyper-V is installed."""
    if any(node.nics for node in plan.nodes):
        yield _rename_nics(plan)
    yield from nic_addresses(plan, before_domain=True)
    if early := [each for node in plan.nodes if (each := temporary_interface(plan, node))]:
        yield _temporary_address(plan, early)


def _rename_nics(plan: Plan) -> Step:
    def rename(node: Node, _: Variable) -> Iterator[str]:
        for nic in node.nics:
            if is_2008r2(plan):
                yield netsh("interface set interface", name=None, newname=nic.name)
            else:
                yield command("Rename-NetAdapter -Name <name>", NewName=nic.name)
        if unused := [nic.name for nic in node.nics if "WithoutRdma" in rdma_settings(plan, [nic])]:
            yield command("Disable-NetAdapterRdma", Name=unused, ErrorAction="SilentlyContinue")

    return each_node(
        plan,
        "Rename the NICs",
        key="rename-nics",
        script="Rename-NICs.ps1",
        how=(
            "Find each port's current name by briefly unplugging its cable.",
            run(
                "netsh interface show interface" if is_2008r2(plan) else "Get-NetAdapter -Physical"
            ),
            "Rename the ports.",
            *per_node(plan.nodes, rename),
        ),
        expected="Every cabled NIC is renamed and connected.",
    )


def nic_addresses(plan: Plan, *, before_domain: bool) -> Iterator[Step]:
    """Yield the step for the physical NICs, which comes early if a node is managed through one."""
    direct = [each for each in plan.connections if not behind_switch_or_team(each)]
    can_wait = all(temporary_interface(plan, node) for node in plan.nodes)
    if can_wait is before_domain or (plan.connections and not direct):
        return
    dns, manual = _unknown_dns(plan, direct), [*adapter_order(plan, direct)]
    if is_2008r2(plan):
        manual += [*unbind_smb(plan, direct), *frame_size(plan, direct)]
    if not direct:
        manual.append(
            "Agree on the nodes' IP addresses and DNS servers with the network team, and set them."
        )
    has_gateway = any(each.network.gateway or each.network.dhcp for each in direct)
    yield each_node(
        plan,
        "Assign IP addresses to the NICs",
        key="assign-nic-addresses",
        script=SET_ADDRESSES if direct else "",
        how=(*dns, *per_node(plan.nodes, partial(address_commands, plan, direct)), *manual),
        verify="ipconfig /all",
        expected=_addresses_shown(first_connections(plan, direct))
        + (
            ", with no more than one default gateway."
            if has_gateway or not direct
            else ", without a gateway."
        ),
        automatic=not (dns or manual),
    )


def _temporary_address(plan: Plan, connections: Sequence[Connection]) -> Step:
    first = connections[0]
    nic = first.nics[0].name
    tags_by_hand = is_2008r2(plan) and is_tagged(plan, first)
    tag = f"Set VLAN {first.network.vlan} on {nic} {in_driver(plan)}." if tags_by_hand else ""
    dns = _unknown_dns(plan, connections)
    return each_node(
        plan,
        "Assign a temporary management IP address",
        key="assign-temporary-address",
        nodes=[each.node.name for each in connections],
        script="Set-temporary-address.ps1",
        how=(
            tag,
            *dns,
            *per_node([each.node for each in connections], partial(temporary_commands, plan)),
        ),
        verify="ipconfig /all",
        expected=_reachable(plan, [first]),
        automatic=not (tag or dns),
    )


def host_address_steps(plan: Plan) -> Iterator[Step]:
    """Yield the step that assigns addresses to the adapters on teams and virtual switches."""
    behind = [each for each in plan.connections if behind_switch_or_team(each)]
    own = first_connections(plan, behind)
    if not own:
        return
    old = is_2008r2(plan)
    moved = [interface_alias(plan, each) for each in own if is_moved_by_atc(plan, each)]
    renamed = dict.fromkeys(interface_alias(plan, c) for c in own if old and c.virtual_switch)
    dns, manual = _unknown_dns(plan, behind), [*adapter_order(plan, behind)]
    yield each_node(
        plan,
        "Assign IP addresses to the host adapters"
        if len(own) > len(moved)
        else "Verify the management IP address",
        key="assign-virtual-addresses" if old else "assign-host-addresses",
        before_script="Rename each new virtual adapter as described above." if renamed else "",
        script=SET_ADDRESSES,
        how=(
            *(
                f"Verify that Network ATC has moved the management IP address to {e}."
                for e in moved
            ),
            *(f"Rename the host's new virtual adapter to “{name}”." for name in renamed),
            run(*(netsh("interface set interface", name=None, newname=name) for name in renamed)),
            *dns,
            *per_node(plan.nodes, partial(address_commands, plan, behind)),
            *manual,
        ),
        verify="ipconfig /all",
        expected=_reachable(plan, own),
        automatic=not (dns or manual or renamed),
    )


def _unknown_dns(plan: Plan, connections: Sequence[Connection]) -> list[str]:
    """Return the instruction to set DNS servers that the scripts cannot take from the plan."""
    is_unknown = any(lacks_dns_servers(plan, each.network) for each in connections)
    note = "Ask the client which DNS servers to set."
    return [note] * is_unknown


def _addresses_shown(connections: Sequence[Connection]) -> str:
    leased = [each.network.name for each in connections if each.network.dhcp]
    static = len(connections) - len(leased)
    shown = [f"the planned address{'es' * (static != 1)}"] if static or not leased else []
    if leased:
        shown.append(f"a DHCP lease on {and_list(leased)}")
    return f"shows {and_list(shown)}"


def _reachable(plan: Plan, connections: Sequence[Connection]) -> str:
    """Return the expected result of configuring adapters, naming only what their networks have."""
    networks = [each.network for each in connections]
    has_dns = any(dns_servers(plan, each) or lacks_dns_servers(plan, each) for each in networks)
    targets = (
        *(("its gateway",) if any(each.gateway for each in networks) else ()),
        *(("its DNS servers",) if has_dns else ()),
    )
    shown = _addresses_shown(connections)
    return f"{shown}, and the node reaches {and_list(targets)}." if targets else f"{shown}."
