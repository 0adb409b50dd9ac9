"""Clusters with unusual storage or mixed processors."""

from dataclasses import replace

from planner.engine.schema import LiveMigration, Processor, Quorum, Witness
from tests.documents.chapters.array_designs import on_nodes
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, a_volume, example, storage

TWO_ROOMS = example("fc-8node-2025")
INTEL, AMD = Processor(vendor="intel"), Processor(vendor="amd")
OLD_XEON, NEW_XEON = Processor(model="Xeon Gold 6130"), Processor(model="Xeon Gold 6430")


def non_uniform(plan):
    """Return the plan with separate fabrics in each room, so that nodes reach only their array."""
    switches = (replace(s, fabric=s.fabric and f"{s.site} {s.fabric}") for s in plan.switches)
    return replace(plan, switches=tuple(replace(each, connected_to=()) for each in switches))


def virtual_san():
    plan = storage(
        on_nodes(power_feeds=("A",)),
        mpio=replace(TWO_ROOMS.storage.mpio),
        volumes=(a_volume(array="SAN01", purpose="csv"),),
    )
    return replace(
        plan,
        nodes=tuple(replace(node, memory_gib=64) for node in plan.nodes),
        vms=(a_vm(count=2, memory_gib=4, vcpus=1, disks=(a_vm_disk(volume="CSV01"),)),),
        quorum=Quorum(witness=Witness(type="cloud")),
    )


def cluster(*processors, compatibility=False, vms_per_node=2):
    """Return a plan with a node for each processor. Each node has room for eight VMs."""
    nodes = [
        a_node(f"HV{number}", memory_gib=36, processor=processor)
        for number, processor in enumerate(processors, 1)
    ]
    return a_plan(
        *nodes,
        vms=(a_vm("APP", count=vms_per_node * len(nodes), memory_gib=4),),
        live_migration=LiveMigration(processor_compatibility=compatibility),
    )
