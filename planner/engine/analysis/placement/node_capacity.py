"""Tracks the nodes' free capacity while VMs are placed, one ``VmKind`` at a time."""

from __future__ import annotations

from collections.abc import Sequence

from planner.engine.analysis.placement.model import NO_LIMIT, NodeRoom, VmKind


class NodeCapacity:
    """The free memory, vCPUs and VM slots of each node during placement.

    Each list has one item per node. ``exclusive_in_use`` holds the bits of ``VmKind.exclusive``
    that are in use. A node that is down is closed, which is stored as negative memory so that no VM
    fits on it.
    """

    __slots__ = ("exclusive_in_use", "memory", "memory_share", "vcpus", "vcpus_share", "vms")

    def __init__(self, rooms: Sequence[NodeRoom], *, up: int) -> None:
        """Start with empty nodes, and close those that are not in the bitmask ``up``."""
        self.memory = [room.memory for room in rooms]
        self.vcpus = [room.vcpus for room in rooms]
        self.vms = [room.vms for room in rooms]
        self.exclusive_in_use = [0] * len(rooms)
        # One unit of a node's memory, and one of its vCPUs, as shares of the whole node.
        self.memory_share = [1 / max(room.memory, 1) for room in rooms]
        self.vcpus_share = [
            0.0 if room.vcpus == NO_LIMIT else 1 / max(room.vcpus, 1) for room in rooms
        ]
        for node in range(len(rooms)):
            if not up >> node & 1:
                self.close(node)

    def open_nodes(self) -> list[int]:
        return [node for node, memory in enumerate(self.memory) if memory >= 0]

    def possible_hosts(self, kind: VmKind) -> list[int]:
        """Return the open nodes that may run this kind of VM, however full they are."""
        return [node for node in self.open_nodes() if kind.nodes >> node & 1]

    def relative_size(self, kind: VmKind) -> float:
        """Return the sum of a VM's shares of the smallest node's memory and vCPUs."""
        return kind.memory * max(self.memory_share) + kind.vcpus * max(self.vcpus_share)

    def copy(self) -> NodeCapacity:
        """Return a copy on which VMs can be placed without changing the original."""
        other = NodeCapacity.__new__(NodeCapacity)
        other.memory = self.memory[:]
        other.vcpus = self.vcpus[:]
        other.vms = self.vms[:]
        other.exclusive_in_use = self.exclusive_in_use[:]
        other.memory_share = self.memory_share
        other.vcpus_share = self.vcpus_share
        return other

    def close(self, node: int) -> None:
        self.memory[node] = -1
        self.vms[node] = 0

    def put(self, kind: VmKind, node: int, count: int = 1) -> None:
        self.memory[node] -= kind.memory * count
        self.vcpus[node] -= kind.vcpus * count
        self.vms[node] -= count
        self.exclusive_in_use[node] |= kind.exclusive

    def remove(self, kind: VmKind, node: int) -> None:
        self.memory[node] += kind.memory
        self.vcpus[node] += kind.vcpus
        self.vms[node] += 1
        self.exclusive_in_use[node] &= ~kind.exclusive

    def takes(self, kind: VmKind, node: int) -> bool:
        """Return whether one more VM of this kind fits on the node."""
        return bool(
            kind.nodes >> node & 1
            and self.memory[node] >= kind.memory
            and self.vcpus[node] >= kind.vcpus
            and self.vms[node] > 0
            and not self.exclusive_in_use[node] & kind.exclusive
        )

    def spread(self, kind: VmKind, count: int, members: list[int] | None = None) -> list[int]:
        """Place ``count`` VMs on the nodes with the most free capacity; return each VM's node.

        Nodes are ranked by the dot product of the VM's needs and the node's free capacity, both as
        fractions. If ``members`` gives the number of VMs from the same anti-affinity group on each
        node, the nodes with the fewest come first. The list is shorter than ``count`` if no more
        VMs fit.
        """
        hosts: list[int] = []
        while count > len(hosts):
            round_nodes = self._choose_nodes(kind, count - len(hosts), members)
            if not round_nodes:
                break
            for node in round_nodes:
                self.put(kind, node)
                if members is not None:
                    members[node] += 1
            hosts += round_nodes
        return hosts

    def _choose_nodes(self, kind: VmKind, count: int, members: list[int] | None) -> list[int]:
        """Return up to ``count`` nodes that should each get one VM of ``kind``, best node first.

        This is one round of ``spread``, in which no node gets a second VM. ``members`` counts the
        VMs from the same anti-affinity group on each node.
        """
        nodes = self._nodes_with_room(kind)
        if not nodes:
            return []
        if members is not None:
            min_members = min([members[node] for node in nodes])
            nodes = [node for node in nodes if members[node] == min_members]

        # Express the VM's needs as a share of the first node, and use that for all nodes.
        memory_weight = kind.memory * self.memory_share[nodes[0]]
        vcpus_weight = kind.vcpus * self.vcpus_share[nodes[0]]
        scores = {
            node: memory_weight * self.memory[node] * self.memory_share[node]
            + vcpus_weight * self.vcpus[node] * self.vcpus_share[node]
            for node in nodes
        }
        best_nodes = sorted(nodes, key=scores.__getitem__, reverse=True)[:count]
        if members is not None:
            return best_nodes

        # Skip the nodes that are no better than the best node will be after it takes its VM.
        best = best_nodes[0]
        next_score = scores[best] - (
            memory_weight * kind.memory * self.memory_share[best]
            + vcpus_weight * kind.vcpus * self.vcpus_share[best]
        )
        if next_score == scores[best]:  # the VM has no size
            return best_nodes
        return [node for node in best_nodes if scores[node] > next_score]

    def _nodes_with_room(self, kind: VmKind) -> list[int]:
        """Return the nodes that can take such a VM. Calling ``takes`` for each would be slower."""
        vm_memory, vm_vcpus, allowed_nodes, exclusive_bits = kind
        return [
            node
            for node, free_memory in enumerate(self.memory)
            if free_memory >= vm_memory
            and self.vcpus[node] >= vm_vcpus
            and self.vms[node]
            and allowed_nodes >> node & 1
            and not self.exclusive_in_use[node] & exclusive_bits
        ]
