"""Identifies the reasons in plans that were saved before reasons had keys.

These sentences are stored data. Leave them as they are when you reword a reason.
"""

SENTENCES = {
    "standard_costs_less": (
        "At list prices, Standard cost less than Datacenter for the Windows Server VMs that a node "
        "was sized to run. Each set of Standard licenses covers two VMs."
    ),
    "datacenter_costs_less": (
        "At list prices, Datacenter cost less than Standard for the Windows Server VMs that a node "
        "was sized to run. It licenses an unlimited number of them."
    ),
    "pool_needs_datacenter": "Storage Spaces Direct requires the Datacenter edition.",
    "nested_two_way_mirror": (
        "With two copies in each node, the volumes stay online if a drive fails while the other "
        "node is down."
    ),
    "nested_mirror_accelerated_parity": (
        "The drives are too small for four copies. Nested parity also tolerates a drive failure "
        "while the other node is down, but it writes more slowly."
    ),
    "two_way_mirror": (
        "The drives are too small for nested resiliency, so each node keeps one copy."
    ),
    "too_early_to_nest": (
        "Nested resiliency requires Windows Server 2019 or later, so each node keeps one copy."
    ),
    "mixed_cards": (
        "Each dual-port card provides one port of each type, so that both pairs span two cards. "
        "Order cards whose ports can be configured separately."
    ),
    "example_subnet": (
        "The LAN's subnet is an example, and the other subnets were chosen to avoid it."
    ),
    "usual_node_count": (
        "The node count is usual for this workload. The nodes are numbered from 01."
    ),
    "san_kept": "The plan assumes that the existing SAN will be kept.",
}
KEYS = {sentence: key for key, sentence in SENTENCES.items()}
