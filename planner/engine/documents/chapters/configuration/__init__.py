"""The chapters that list the values of nodes, networks, storage and VMs."""
