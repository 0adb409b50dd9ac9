"""The switches, cables and arrays around a simulated cluster.

Switch ports get the VLANs that the network team's sheet lists. What they then connect is for the
simulator to find out.
"""

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.documents.build_steps.networks.switch_ports import cable_networks
from planner.engine.schema import Switch
from tests.build.simulated_cluster import ONLY_TARGET

CLIENTS = "the client's network"


def _vlans(networks):
    return [network.vlan or 0 for network in networks]


def cables_of(plan, device):
    """Map the name of each port of a node or an array to the switch port that it is cabled to."""
    node = plan.node_by_name.get(device.casefold())
    channels = {team.name for team in plan.teams if team.mode in ("lacp", "static")}
    bundled = {nic.name for nic in node.nics if nic.team in channels} if node else ()
    cables = {}
    for port in cabled_ports(plan):
        if port.device.name == device and port.switch:
            untagged, tagged = cable_networks(plan, port)
            cables[port.name] = {
                "Switch": port.switch,
                "Untagged": _vlans(untagged),
                "Tagged": _vlans(tagged),
                "IsInChannel": port.name in bundled,
            }
    return cables


class Site:
    """Starts out as a plan describes it, and changes only through manual work."""

    def __init__(self, plan):
        self.switches = {CLIENTS}
        self.links, self.temporary_links = [], []
        self.cables, self.arrays = {}, {}
        for switch in plan.switches:
            self.add_switch(plan, switch)
        for array in plan.storage.arrays:
            self.add_array(plan, array)
        for node in plan.nodes:
            self.cables[node.name] = cables_of(plan, node.name)
            self.admit(node)

    def add_switch(self, plan, switch):
        self.switches.add(switch.name)
        for port in cabled_ports(plan):
            if isinstance(port.device, Switch) and port.ends_at(switch):
                untagged, tagged = cable_networks(plan, port)
                ends = [port.device.name, port.switch or CLIENTS]
                link = {"Ends": ends, "Vlans": _vlans(untagged + tagged)}
                if link not in self.links:
                    self.links.append(link)

    def allow(self, vlan):
        self.temporary_links.append({"Ends": vlan.switches, "Vlans": _vlans([vlan.network])})

    def add_array(self, plan, array):
        self.cables[array.name] = cables_of(plan, array.name)
        self.arrays[array.name] = {
            "Name": array.name,
            "Target": array.target or ONLY_TARGET,
            "Ports": [{"Name": port.name, "Address": port.address} for port in array.ports],
            "Initiators": [],
        }

    def set_address(self, array, port_name, address):
        others = [port for port in self.arrays[array]["Ports"] if port["Name"] != port_name]
        self.arrays[array]["Ports"] = [*others, {"Name": port_name, "Address": address}]

    def admit(self, node):
        """Zone a node's HBA ports, and register them and its iSCSI initiator on every array."""
        initiators = {node.name, *(f"{node.name}/{hba.name}" for hba in node.hbas)}
        for array in self.arrays.values():
            array["Initiators"] = sorted(initiators.union(array["Initiators"]))

    def plugged_cables(self):
        return {
            f"{device}/{port}": cable
            for device, cables in self.cables.items()
            for port, cable in cables.items()
        }

    def as_json(self):
        return {
            "Clients": CLIENTS,
            "Switches": sorted(self.switches),
            "Links": self.links + self.temporary_links,
            "Cables": self.plugged_cables(),
            "Arrays": self.arrays,
        }
