"""Finds the best network layout for a plan's NICs, by trying each on a small sample cluster.

For each candidate, the designer's stages complete the sample, and the rules check it. The layout
with the least ``Weakness`` wins. A *slot* is a NIC that every node has under the same name.
"""

from collections import Counter
from functools import lru_cache
from typing import NamedTuple

from planner.engine.analysis.network_layout.nics import slots
from planner.engine.analysis.network_layout.requirements import MIN_NICS
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.mixed_speeds import slow_ports
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.rewiring import Layout, apply_layout
from planner.engine.designer.networks.wiring import (
    duties,
)
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages import (
    addresses,
    cables,
    networks,
    nodes,
    servers,
    settings,
    storage,
    switches,
    vm_networks,
    vms,
    volumes,
    witness,
)
from planner.engine.rules import Level, check
from planner.engine.schema import Directory, Network, Nic, Node, Storage, Switch

IGNORED_RULES = ("lifecycle.", "processors.")  # No layout changes their findings.
MAX_CACHED_LAYOUTS = 256
STAGES_BEFORE_LAYOUT = (
    *vms.STAGES,
    nodes.suggest_features,
    *storage.STAGES,
    *volumes.STAGES,
    *servers.STAGES,
)
STAGES_AFTER_LAYOUT = (
    switches.configure_switches,
    *cables.STAGES,
    *networks.STAGES,
    addresses.assign_addresses,
    vm_networks.connect_vms,
    *settings.STAGES,
    witness.provide_witness,
)


class BestLayout(NamedTuple):
    layout: Layout
    outcome: object  # equal for two results if their teams, switches and NIC duties are


class Weakness(NamedTuple):
    """What is wrong with a layout, most serious first. The better layout compares as less."""

    blockers: int
    unsupported: int
    slow_storage_ports: int
    risks: int
    open_questions: int
    unused_storage_speed_gbps: float
    has_slow_vm_ports: bool
    recommendations: int
    unused_ports: int


def best_layout(plan: Plan, edit: Edit) -> BestLayout:
    return _best_layout_of_sample(_sample_cluster(plan), edit.answers.get("layout"))


def _sample_cluster(plan: Plan) -> Plan:
    """Return a small cluster with the plan's ports. Its best layout suits any number of nodes."""
    nics = _anonymous_nics(plan)
    return Plan(
        title="Sample",
        environment=plan.environment,
        windows_server=plan.oldest_version,
        directory=Directory(domain="example.com"),
        networks=(
            Network(name="LAN", purposes=("management", "vm"), vlan=0, subnet="10.0.0.0/24"),
        ),
        switches=tuple(
            Switch(name=side, kind="ethernet", power_feeds=nodes.POWER_FEEDS)
            for side in storage.SIDES
        ),
        nodes=tuple(Node(name=f"HV{number}", nics=nics) for number in range(3)),
        storage=Storage(type=plan.storage.type),
        vms=(vms.vm_row(name="VM", count=3, vcpus=2, memory_gib=4, disk_gib=100),),
    )


def _anonymous_nics(plan: Plan) -> tuple[Nic, ...]:
    """Return the NICs with numbers in place of names, so that more plans share a cached result."""
    nic_slots = slots(plan)
    cards = [slot.nics[0].card for slot in nic_slots]
    nics = []
    for number, slot in enumerate(nic_slots, 1):
        nic = slot.nics[0]
        card = str(cards.index(nic.card)) if nic.card else None
        nics.append(Nic(name=f"NIC{number}", card=card, speed_gbps=slot.speed_gbps, rdma=nic.rdma))
    return tuple(nics)


@lru_cache(maxsize=MAX_CACHED_LAYOUTS)
def _best_layout_of_sample(sample: Plan, layout_answer: str | None) -> BestLayout:
    empty_plan = Plan(
        title="", environment=sample.environment, windows_server=sample.windows_server
    )
    edit = Edit(empty_plan, empty_plan, is_first_design=True)
    plan = run_stages(STAGES_BEFORE_LAYOUT, sample, edit)

    layout_by_plan: dict[Plan, Layout] = {}
    weakness_by_plan: dict[Plan, Weakness] = {}
    for layout in _layouts_to_try(sample, layout_answer):
        wired_plan = apply_layout(plan, edit, layout) or plan
        if wired_plan in layout_by_plan:
            continue
        weakness = _assess(run_stages(STAGES_AFTER_LAYOUT, wired_plan, edit))
        layout_by_plan[wired_plan] = layout
        weakness_by_plan[wired_plan] = weakness
        if not any(weakness):
            break  # No other layout can be better.

    best_plan = min(weakness_by_plan, key=lambda wired_plan: weakness_by_plan[wired_plan])
    outcome = (best_plan.teams, best_plan.virtual_switches, duties(best_plan, best_plan.nodes[0]))
    return BestLayout(layout_by_plan[best_plan], outcome)


def _layouts_to_try(sample: Plan, layout_answer: str | None) -> list[Layout]:
    """Return the layouts that may suit the ports. Of two equally good ones, the first is used."""
    converged = Layout("converged")
    separate = Layout("separate")
    separate_with_vm_network = Layout("separate", has_vm_network=True)
    if layout_answer:
        return [converged if layout_answer == "team" else separate]
    slow_count = len(slow_ports(sample))
    if not slow_count:
        return [converged, separate, separate_with_vm_network]
    layouts = [separate, converged, separate_with_vm_network]
    if len(slots(sample)) - slow_count >= MIN_NICS:
        layouts.append(Layout("converged", slow_ports="nothing"))
        layouts.append(Layout("converged", slow_ports="heartbeat"))
    return layouts


def _assess(plan: Plan) -> Weakness:
    """Count each rule once per level. A port is slow only if the node has faster ones."""
    broken_rules = {
        (finding.level, finding.rule.id)
        for finding in check(plan, stage="proposal").findings
        if not finding.rule.id.startswith(IGNORED_RULES)
    }
    count_by_level = Counter(level for level, _ in broken_rules)
    storage_speeds = [
        nic.speed_gbps or 0
        for network in plan.networks_for("iscsi", "smb")
        for connection in plan.connections_by_network[network.name.casefold()]
        for nic in connection.nics
    ]
    nics = plan.nodes[0].nics
    vm_uplink = next((switch.via for switch in plan.virtual_switches if switch.via), "")
    vm_speeds = [nic.speed_gbps or 0 for nic in nics if vm_uplink in (nic.name, nic.team)]
    fastest_gbps = max(nic.speed_gbps or 0 for nic in nics)
    sufficient_gbps = min(FAST_GBPS, fastest_gbps)
    return Weakness(
        blockers=count_by_level[Level.BLOCKER],
        unsupported=count_by_level[Level.UNSUPPORTED],
        slow_storage_ports=sum(speed < sufficient_gbps for speed in storage_speeds),
        risks=count_by_level[Level.RISK],
        open_questions=count_by_level[Level.UNKNOWN],
        unused_storage_speed_gbps=fastest_gbps - min(storage_speeds, default=fastest_gbps),
        has_slow_vm_ports=any(speed < sufficient_gbps for speed in vm_speeds),
        recommendations=count_by_level[Level.ADVICE],
        unused_ports=sum(nic.switch is None for nic in nics),
    )
