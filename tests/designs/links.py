"""Adds the links between switches and the uplinks that a network specialist would plan."""

from dataclasses import replace

from planner.engine.analysis.connections.switch_networks import faces_client, switches_by_network

# These modules reach each other only through the switches above them.
END_HOST_MODULES = ("Cisco UCS", "HP Virtual Connect")


def with_links(plan):
    """Return the plan with links between the switches of a site that share a network.

    Switches with a network that leaves the cluster also get an uplink. Fibre Channel switches and
    switches with an iSCSI network of their own get neither.
    """
    carriers = switches_by_network(plan)
    outward = {name for each in plan.networks if faces_client(each) for name in carriers[each.name]}

    def linked(switch):
        peers = tuple(
            other.name
            for other in plan.switches
            if other is not switch
            and other.site == switch.site
            and not switch.model.startswith(END_HOST_MODULES)
            and any({switch.name, other.name} <= names for names in carriers.values())
        )
        return replace(
            switch,
            connected_to=peers,
            link_cables=2 if peers else None,
            uplink_cables=2 if switch.name in outward else None,
        )

    return replace(plan, switches=tuple(map(linked, plan.switches)))
