"""Edits of a design that change what is bought."""

from dataclasses import replace

from planner.engine.core.paths import map_parts
from planner.engine.core.running.baseline import start_change
from planner.engine.schema import Node
from tests.support.purchases import client_hardware


def with_nodes_changed(today, afterward):
    def update(plan, values):
        return map_parts(plan, "nodes/*", lambda _, node: replace(node, **values))

    running = replace(client_hardware(False), scenario="existing_cluster")
    return update(start_change(update(running, today)), afterward)


def nodes(change):
    return lambda plan: replace(plan, nodes=tuple(change(each) for each in plan.nodes))


def more_memory(node):
    return replace(node, memory_gib=2 * (node.memory_gib or 64))


def one_more_node(plan):
    return replace(plan, nodes=(*plan.nodes, replace((*plan.nodes, Node(name="N"))[0], name="NEW")))


def storage_with(**values):
    return lambda plan: replace(plan, storage=replace(plan.storage, **values))


def larger_storage(plan):
    arrays = (
        replace(each, usable_gib=2 * (each.usable_gib or 100)) for each in plan.storage.arrays
    )
    return storage_with(arrays=tuple(arrays))(plan)
