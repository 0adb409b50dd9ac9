"""The heading and lead sentence of each editor tab, and the notes on its lists."""

INTRODUCTIONS: dict[str, tuple[str, str]] = {
    "vms": (
        "Which VMs will the cluster run?",
        "The cluster is sized for these VMs. A row can stand for several.",
    ),
    "recovery": (
        "Which VMs must survive the loss of the cluster?",
        "Group the VMs to recover at another location. A group with no VMs selected includes all "
        "VMs that are not in another group.",
    ),
    "engagement": (
        "What does the client require?",
        "These details appear in the build plan. The client's name is on the Project step.",
    ),
    "nodes": (
        "Which servers make up the cluster?",
        "Their processors and memory determine how many VMs keep running when a node fails.",
    ),
    "networks": (
        "Which networks does the cluster use?",
        "Give each network its traffic types, VLAN and subnet. VLAN 0 is untagged.",
    ),
    "switches": (
        "Which switches connect the nodes?",
        "List the physical switches, the links between them and their uplinks.",
    ),
    "nics": (
        "How is each node cabled?",
        "Connect each port to a switch. Teams and virtual switches are the same on every node.",
    ),
    "interfaces": (
        "Which IP addresses do the nodes use?",
        "Enter each node's adapter and address on each network. Leave both blank if the node is "
        "not connected to that network.",
    ),
    "storage": (
        "Where are the VMs stored?",
        "The storage type determines which adapters, networks and volumes the cluster needs.",
    ),
    "ports": (
        "How do the nodes reach the storage?",
        "Every node needs access to the storage, even after a failure.",
    ),
    "volumes": (
        "How is the storage divided?",
        "Give each volume a size and a purpose. Its usage follows from the VMs that it stores.",
    ),
    "platform": (
        "How is the cluster set up?",
        "These settings cover the domain, DNS, and the cluster's name and addresses.",
    ),
    "windows": (
        "How is Windows Server set up?",
        "These settings apply to every node that has no value of its own.",
    ),
    "live-migration": (
        "How do running VMs move between nodes?",
        "These settings determine how quickly a node can be drained for maintenance.",
    ),
    "quorum": (
        "How does the cluster keep quorum?",
        "The cluster runs as long as it has a majority of the votes. A witness breaks a tie.",
    ),
    "operation": (
        "How will the cluster be operated?",
        "These settings cover capacity reserves, updates, backup and monitoring.",
    ),
}
EXAMPLES = {  # what an entry contains, for the lists that most plans leave empty
    "recovery": (
        "A recovery group states how much data its VMs may lose (RPO), how long they may be down "
        "(RTO) and where their replicas are kept. Example: the ERP servers, with an RPO of 15 "
        "minutes and an RTO of 4 hours, replicated to a second datacenter."
    ),
    "requirements": (
        "A requirement records what the client asked for, who asked and how it is verified. "
        "Example: “Production must survive a server failure,” verified by the check that all VMs "
        "run with one node down."
    ),
}
LIST_NOTES = {  # for the lists that share a tab
    "requirements": "The proposal and handover documents show whether the design meets each one.",
    "sites": "Add each server room or datacenter. Leave this list empty for a single location.",
    "hbas": "You do not need HBAs if iSCSI runs over standard NICs.",
    "virtual_switches": "An external switch uses a team or a NIC.",
    "virtual_sans": "VMs that use virtual Fibre Channel need them. Assign each one to HBA ports.",
    "arrays": "Usable capacity is in GiB. A vendor's 10 TB is 9,313 GiB.",
    "ports": "Spread the ports across controllers and switches, so that one failure leaves a path.",
    "drives": "Add one row for each drive model on each node. A 3.84 TB drive has 3,576 GiB.",
}
