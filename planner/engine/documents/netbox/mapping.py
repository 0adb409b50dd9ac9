"""Maps a plan to NetBox objects, for both the REST API sync and the import files.

Each object is an ``Item``. Every sync updates its ``values``, whereas its ``initial`` fields are
set only on creation. Adding an item with the same key again returns the first one, so the ``_add``
methods also serve to look up a VLAN, rack or interface.
"""

from dataclasses import replace
from ipaddress import ip_address, ip_network
from math import ceil

from planner.engine.analysis.connections.cabled_ports import BMC, CabledPort, cabled_ports
from planner.engine.analysis.connections.direct_cables import direct_partners, second_ends
from planner.engine.analysis.connections.racks import Device, height_of, racks
from planner.engine.analysis.connections.subnets import network_with
from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.networks.switch_ports import port_networks
from planner.engine.documents.build_steps.plan_terms import interface_alias
from planner.engine.documents.confirmed_values import confirmed_values
from planner.engine.documents.netbox.objects import (
    MAX_DESCRIPTION,
    MAX_NAME,
    MAX_SHORT_NAME,
    TAG_PREFIX,
    Item,
    Objects,
    Value,
    Values,
    slug,
    truncate_with_hash,
)
from planner.engine.schema import Cable, Hba, Network, Nic, Node, Vm

ROLES = {"Server": "2196f3", "Switch": "4caf50", "Storage": "ff9800"}  # role name to color
COLORS = {  # in NetBox's notation
    "blue": "2196f3",
    "yellow": "ffeb3b",
    "red": "f44336",
    "green": "4caf50",
    "orange": "ff9800",
    "violet": "9c27b0",
    "white": "ffffff",
    "grey": "9e9e9e",
    "aqua": "00bcd4",
    "black": "111111",
}
NOT_CHOSEN = "Not chosen yet"  # NetBox requires a manufacturer and a model
CLUSTER_TYPE = "Hyper-V failover cluster"
ETHERNET = {
    1: "1000base-t",
    10: "10gbase-x-sfpp",
    25: "25gbase-x-sfp28",
    40: "40gbase-x-qsfpp",
    50: "50gbase-x-sfp56",
    100: "100gbase-x-qsfp28",
    200: "200gbase-x-qsfp56",
    400: "400gbase-x-qsfpdd",
}
FIBRE_CHANNEL = {8: "8gfc-sfpp", 16: "16gfc-sfpp", 32: "32gfc-sfp28", 128: "128gfc-qsfp28"}
OTHER = "other"
VIRTUAL = "virtual"
LAG = "lag"
VLAN_FIELDS = ("mode", "untagged_vlan", "tagged_vlans")  # fields of an interface
DEFAULT_RACK_HEIGHT = 42  # rack units; plans do not store rack heights
BASE_UNIT = 1000  # the default of NetBox's RAM_BASE_UNIT and DISK_BASE_UNIT settings
MAX_SERIAL = 50  # maximum length of a serial number


def netbox_objects(plan: Plan, base_unit: int = BASE_UNIT) -> Objects:
    """Return the NetBox objects for everything in a plan that NetBox can represent.

    Memory and disk sizes are multiplied by ``base_unit``, so that NetBox displays the same numbers
    as the plan.
    """
    objects = _Mapping(plan, base_unit).objects()
    if plan.is_existing or plan.is_change:
        # The client and the title are part of the objects' keys.
        today = replace(plan.baseline or plan, client=plan.client, title=plan.title)
        known = _Mapping(confirmed_values(today), base_unit).objects()
        _reserve_unconfirmed(objects, known)
    return objects


def _reserve_unconfirmed(objects: Objects, known: Objects) -> None:
    """Mark the VLANs, prefixes and addresses that are not known to be in use as reserved."""
    for kind in ("vlans", "prefixes", "ip-addresses"):
        for key, item in objects.items[kind].items():
            if key not in known.items[kind]:
                item.initial["status"] = "reserved"


class _Mapping:
    """Builds the NetBox objects for a plan in dependency order."""

    def __init__(self, plan: Plan, base_unit: int) -> None:
        self.plan = plan
        self.base_unit = base_unit
        client = plan.client.name or plan.title
        names = dict.fromkeys((client, plan.title))
        self.export = Objects(truncate_with_hash(f"{TAG_PREFIX}: {', '.join(names)}", MAX_NAME))
        self.tenant = self._add_named_item("tenants", truncate_with_hash(client, MAX_NAME))
        # Clients may use the same subnets, so each gets its own VRF, within which NetBox still
        # rejects duplicates.
        vrf: Values = {"name": self.tenant.name, "tenant": self.tenant}
        self.vrf = self.export.add("vrfs", (self.tenant.name,), vrf, {"enforce_unique": True})
        self.sites = {site.name.casefold(): self._add_site(site.name) for site in plan.sites}
        self.default_site = (
            next(iter(self.sites.values())) if self.sites else self._add_site(plan.title)
        )
        node_sites = {self._site_of(node.site) for node in plan.nodes}
        self.cluster_site = node_sites.pop() if len(node_sites) == 1 else None  # None if stretched
        self.devices: dict[str, Item] = {}
        # For the far end of each cable, the physical port ("socket") that the cable comes from.
        self.socket_by_far_end: dict[Item, tuple[str, ...]] = {}
        self.rack_height = _rack_height(plan)
        self.units = self._rack_units()
        self.cluster = self._add_cluster()

    def objects(self) -> Objects:
        plan = self.plan
        for network in plan.networks:
            self._add_network(network)
        for switch in plan.switches:
            self._add_device(switch, "Switch", "")
        for array in physical_arrays(plan):
            self._add_device(array, "Storage", array.vendor or "")
            for port in array.ports:
                wwpn = port.wwpn if plan.type_of(array) == "fibre_channel" else None
                interface = self._add_interface(
                    array.name, port.name, OTHER, wwn=wwpn, **self._access_port_values(port.network)
                )
                self._add_address(port.address, interface, port.network)
        for node in plan.nodes:
            self._add_device(node, "Server", node.vendor or "", node.serial)
            self._add_ports(node)
            self._add_host_addresses(node)
        for cabled in cabled_ports(plan):
            self._add_cable(cabled)
        for entry in plan.cluster.addresses:
            self._add_address(entry.address, None, entry.network)
        for vm in plan.vms:
            for name in instance_names(vm):
                self._add_vm(vm, name)
        return self.export

    def _add_named_item(self, kind: str, name: str, **initial: Value) -> Item:
        return self.export.add(kind, (name,), {"name": name, "slug": slug(name)}, initial)

    def _add_site(self, name: str) -> Item:
        """Add a NetBox site, prefixing its name with the client's so that it stays unique.

        A plan without sites uses its title as the site name, which keeps its racks separate from
        those of other plans.
        """
        full_name = f"{self.plan.client.name} - {name}" if self.plan.client.name else name
        site_name = truncate_with_hash(full_name, MAX_NAME)
        values: Values = {"name": site_name, "tenant": self.tenant, "slug": slug(site_name)}
        return self.export.add("sites", (full_name,), values, {"status": "planned"}, site_name)

    def _site_of(self, name: str | None) -> Item:
        return self.sites.get((name or "").casefold(), self.default_site)

    def _add_network(self, network: Network) -> None:
        vlan = self._add_vlan(network.vlan, network)
        if not network.subnet:
            return
        prefix = str(ip_network(network.subnet, strict=False))
        values: Values = {"prefix": prefix, "vrf": self.vrf, "tenant": self.tenant}
        if vlan:
            values["vlan"] = vlan
        description = truncate_with_hash(network.name, MAX_DESCRIPTION)
        initial: Values = {"status": "active", "description": description}
        self.export.add("prefixes", (prefix,), values, initial)

    def _add_vlan(self, number: int | None, network: Network | None) -> Item | None:
        """Add a VLAN to its site's VLAN group, because other sites may reuse the VLAN ID.

        A VLAN that spans several sites goes into a group for the whole tenant.
        """
        if not number:
            return None
        site = self._site_of(network.site) if network and network.site else self.cluster_site
        owner = site or self.tenant
        group_values: Values = {"name": owner.name, "slug": slug(owner.name), "tenant": self.tenant}
        if site:
            group_values["scope"] = site
        group = self.export.add("vlan-groups", (owner.name,), group_values)
        name = truncate_with_hash(network.name if network else f"VLAN {number}", MAX_SHORT_NAME)
        values: Values = {"vid": number, "name": name, "group": group, "tenant": self.tenant}
        # The import files list VLANs by their descriptions, separated by commas.
        description = _unique_description(str(number), owner).replace(",", ";")
        initial: Values = {"status": "active", "description": description}
        key = (owner.name, str(number))
        return self.export.add("vlans", key, values, initial, f"{number} {name}")

    def _access_port_values(self, network: str | None) -> Values:
        """Return the VLAN settings for a port that belongs to a single network."""
        planned_network = self.plan.network_by_name.get((network or "").casefold())
        return _vlan_mode(
            self._add_vlan(planned_network.vlan, planned_network) if planned_network else None, ()
        )

    def _add_cluster(self) -> Item:
        name = truncate_with_hash(self.plan.cluster.name or self.plan.title, MAX_NAME)
        kind = self._add_named_item("cluster-types", CLUSTER_TYPE)
        values: Values = {"name": name, "type": kind, "tenant": self.tenant}
        values["scope"] = self.cluster_site
        initial: Values = {
            "status": "planned",
            "description": _unique_description(name, self.tenant),
        }
        return self.export.add("clusters", (name,), values, initial)

    def _rack_units(self) -> dict[str, float]:
        """Return the rack unit of each device that does not share its position with another."""
        units = {}
        for rack in racks(self.plan):
            for shelf in rack.shelves:
                devices = [position.device for position in shelf]
                unit = shelf[0].bottom
                if len(devices) > 1:
                    reason = "several devices share this position"
                elif unit < 1 or unit % 0.5 != 0:  # NetBox counts in half units
                    reason = "the position is not a valid rack unit"
                else:
                    units[devices[0].name.casefold()] = unit
                    continue
                is_chassis = any(getattr(device, "chassis", None) for device in devices)
                if not is_chassis:
                    names = ", ".join(device.name for device in devices)
                    self.export.left_out.append(f"rack unit for {names} in {rack.name}: {reason}")
        return units

    def _add_device_type(self, device: Device, vendor: str) -> Item:
        model = device.model or NOT_CHOSEN
        if not vendor and device.model:  # switches have no vendor field: "Dell PowerSwitch S5248F"
            vendor, _, model_without_vendor = device.model.partition(" ")
            model = model_without_vendor or model
        vendor = truncate_with_hash(vendor or NOT_CHOSEN, MAX_NAME)
        model = truncate_with_hash(model, MAX_NAME)
        manufacturer = self._add_named_item("manufacturers", vendor)
        values: Values = {
            "manufacturer": manufacturer,
            "model": model,
            "slug": slug(f"{manufacturer.name} {model}"),
        }
        initial: Values = {"u_height": height_of(device) or 1}
        return self.export.add("device-types", (manufacturer.name, model), values, initial)

    def _add_device(self, device: Device, role: str, vendor: str, serial: str | None = "") -> None:
        site = self._site_of(device.site)
        name = truncate_with_hash(device.name, MAX_SHORT_NAME)
        values: Values = {
            "name": name,
            "role": self._add_named_item("device-roles", role, color=ROLES[role]),
            "device_type": self._add_device_type(device, vendor),
            "site": site,
            "tenant": self.tenant,
        }
        if isinstance(device, Node):
            values["cluster"] = self.cluster
        if serial:
            values["serial"] = truncate_with_hash(serial, MAX_SERIAL)
        if device.rack:
            values["rack"] = self._add_rack(device.rack, site)
            if unit := self.units.get(device.name.casefold()):
                values |= {"position": unit, "face": "front"}
        initial: Values = {"status": "planned", "description": _unique_description(name, site)}
        device_item = self.export.add("devices", (site.name, name), values, initial, name)
        self.devices[device.name.casefold()] = device_item

    def _add_rack(self, name: str, site: Item) -> Item:
        name = truncate_with_hash(name, MAX_NAME)
        values: Values = {"name": name, "site": site, "tenant": self.tenant}
        initial: Values = {"status": "planned", "u_height": min(self.rack_height, 100), "width": 19}
        return self.export.add("racks", (site.name, name), values, initial)

    def _add_interface(self, device: str, port: str, medium: str, **fields: Value) -> Item:
        """Add a NetBox interface named ``port`` to the device named ``device``.

        ``medium`` is the NetBox interface type, and ``fields`` are its other values. An unknown
        type (``OTHER``) or WWN does not overwrite a value that someone enters in NetBox.
        """
        values: Values = {
            "device": self.devices[device.casefold()],
            "name": truncate_with_hash(port, MAX_SHORT_NAME),
        }
        if medium != OTHER:
            values["type"] = medium
        if not fields.get("wwn"):
            fields.pop("wwn", None)
        return self.export.add("interfaces", (device, port), values | fields, {"type": medium})

    def _add_ports(self, node: Node) -> None:
        """Add a node's team, NIC, HBA and BMC interfaces, teams first since NICs refer to them."""
        # Every team but a SET team becomes a link aggregation group (LAG), which carries the VLANs
        # in place of its members.
        teams = {team.name for team in self.plan.teams if team.kind != "set"}
        for name in sorted(teams):
            if members := [nic for nic in node.nics if nic.team == name]:
                vlans = self._nic_vlan_values(node, members[-1])
                self._add_interface(node.name, name, LAG, **vlans)
        for nic in node.nics:
            lag = self.export.get("interfaces", node.name, nic.team) if nic.team in teams else None
            vlans = _vlan_mode(None, ()) if lag else self._nic_vlan_values(node, nic)
            self._add_interface(
                node.name, nic.name, _medium(ETHERNET, nic.speed_gbps), lag=lag, **vlans
            )
        for hba in node.hbas:
            medium = _medium_of_hba(hba)
            interface = self._add_interface(
                node.name, hba.name, medium, wwn=hba.wwpn, **self._access_port_values(hba.network)
            )
            self._add_address(hba.address, interface, hba.network)
        if node.management_address or node.management_switch:
            interface = self._add_interface(node.name, BMC, ETHERNET[1], mgmt_only=True)
            address = self._add_address(node.management_address, interface, None)
            self._make_primary(interface.values["device"], "oob_ip", address)

    def _nic_vlan_values(self, node: Node, nic: Nic) -> Values:
        untagged, tagged = port_networks(self.plan, node, nic)
        untagged_vlans = (self._add_vlan(network.vlan, network) for network in untagged)
        tagged_vlans = (self._add_vlan(network.vlan, network) for network in tagged)
        return _vlan_mode(
            next(filter(None, untagged_vlans), None), tuple(filter(None, tagged_vlans))
        )

    def _add_host_addresses(self, node: Node) -> None:
        """Add a node's host adapters and IP addresses, making the first management IP primary."""
        primary = None
        for connection in self.plan.connections_by_node[node.name.casefold()]:
            vlans = self._access_port_values(connection.network.name)
            interface = self._add_interface(
                node.name, interface_alias(self.plan, connection), VIRTUAL, **vlans
            )
            address = self._add_address(
                connection.interface.address, interface, connection.network.name
            )
            if "management" in connection.network.purposes:
                primary = primary or address
        self._make_primary(self.devices[node.name.casefold()], "primary_ip", primary)

    def _make_primary(self, owner: Value, field: str, address: Item | None) -> None:
        if isinstance(owner, Item) and address:
            if field == "primary_ip":  # NetBox has the fields primary_ip4 and primary_ip6
                field += str(ip_address(address.name).version)
            self.export.primary.append((owner, field, address))

    def _add_address(
        self, address: str | None, port: Item | None, network_name: str | None
    ) -> Item | None:
        """Add an IP address with its prefix length. Without a port, it is a cluster address."""
        if not address:
            return None
        network = self.plan.network_by_name.get((network_name or "").casefold())
        if network is None or not network.subnet:
            network = network_with(self.plan, address)
        host = ip_address(address)
        prefix_length: int = host.max_prefixlen
        if network and network.subnet:
            prefix_length = ip_network(network.subnet, strict=False).prefixlen
        values: Values = {
            "address": f"{host}/{prefix_length}",
            "vrf": self.vrf,
            "tenant": self.tenant,
            "assigned_object": port,
        }
        if port is None:
            values["role"] = "vip"
        description = network.name if network else self.cluster.name
        initial: Values = {
            "status": "active",
            "description": truncate_with_hash(description, MAX_DESCRIPTION),
        }
        address_item = self.export.add("ip-addresses", (str(host),), values, initial)
        is_duplicate = address_item.values["assigned_object"] is not port
        if is_duplicate:
            owner = port.name if port else self.cluster.name
            self.export.left_out.append(
                f"IP address {host} for {owner}: used more than once in the plan"
            )
            return None
        return address_item

    def _add_cable(self, port: CabledPort) -> None:
        """Add a port's cable if both of its ends are known.

        The label, color and length are exported only if a user entered them, not if they are merely
        suggested.
        """
        near_end = self.export.get("interfaces", port.device.name, port.name)
        partner = direct_partners(self.plan).get(port.subject)
        is_added_from_partner = port.subject in second_ends(self.plan)
        if near_end is None or is_added_from_partner:
            return
        if partner:
            far_end = self.export.get("interfaces", partner.device.name, partner.name)
        else:
            far_end = self._switch_port(port, near_end)
        if far_end is None:
            return
        if far_end in self.socket_by_far_end:
            if self.socket_by_far_end[far_end] != port.socket:  # A NIC and an HBA may share one.
                reason = f"{far_end.name} is already connected to another cable"
                self.export.left_out.append(f"cable for {near_end.name}: {reason}")
            return
        self.socket_by_far_end[far_end] = port.socket
        values: Values = {"a_terminations": (near_end,), "b_terminations": (far_end,)}
        values |= _cable_values(port.entered, partner.entered if partner else Cable())
        name = f"{near_end.name} to {far_end.name}"
        self.export.add("cables", (port.subject,), values, {"status": "planned"}, name)

    def _switch_port(self, port: CabledPort, near_end: Item) -> Item | None:
        """Add and return the NetBox interface for the switch port that ``port`` is cabled to.

        ``near_end`` is the NetBox interface of ``port`` itself, whose VLANs the switch port gets.
        Return None if the switch or its port is unknown.
        """
        if not port.switch or not port.switch_port or port.switch.casefold() not in self.devices:
            return None
        team = near_end.values.get("lag")
        vlan_source = team if isinstance(team, Item) else near_end
        vlans = {
            name: vlan_source.values[name] for name in VLAN_FIELDS if vlan_source.values.get(name)
        }
        medium = str(near_end.initial["type"])
        return self._add_interface(port.switch, port.switch_port, medium, **vlans)

    def _add_vm(self, vm: Vm, name: str) -> None:
        name = truncate_with_hash(name, MAX_SHORT_NAME)
        values: Values = {"name": name, "cluster": self.cluster, "tenant": self.tenant}
        if vm.vcpus:
            values["vcpus"] = vm.vcpus
        if vm.memory_gib:
            values["memory"] = round(vm.memory_gib * self.base_unit)
        initial: Values = {
            "status": "planned",
            "description": _unique_description(name, self.cluster),
        }
        vm_item = self.export.add("virtual-machines", (name,), values, initial)
        primary = None
        for nic in vm.nics:
            networks = (*self.plan.networks_for("vm"), *self.plan.networks)
            network = next((network for network in networks if network.vlan == nic.vlan), None)
            vlans = _vlan_mode(self._add_vlan(nic.vlan, network), ())
            identity: Values = {
                "virtual_machine": vm_item,
                "name": truncate_with_hash(nic.name, MAX_SHORT_NAME),
            }
            port = self.export.add("vm-interfaces", (name, nic.name), identity | vlans)
            if vm.count == 1:
                primary = self._add_address(nic.address, port, None) or primary
        self._make_primary(vm_item, "primary_ip", primary)
        for disk in vm.disks:
            if disk.size_gib:
                disk_values: Values = {"size": round(disk.size_gib * self.base_unit)}
                disk_values |= {
                    "virtual_machine": vm_item,
                    "name": truncate_with_hash(disk.name, MAX_SHORT_NAME),
                }
                self.export.add("virtual-disks", (name, disk.name), disk_values)


def _rack_height(plan: Plan) -> int:
    """Return a height in rack units that has room for the highest device in any rack."""
    height = DEFAULT_RACK_HEIGHT
    for rack in racks(plan):
        for shelf in rack.shelves:
            for position in shelf:
                height = max(height, ceil(position.top))
    return height


def _unique_description(name: str, place: Item) -> str:
    """Return a unique NetBox description for an object, in the form "<name> of <place>".

    ``place`` is the NetBox object that it belongs to, such as a site or tenant. The import files
    refer to the object by this description.
    """
    return truncate_with_hash(
        f"{name} of {place.initial.get('description', place.name)}", MAX_DESCRIPTION
    )


def _vlan_mode(untagged: Item | None, tagged: tuple[Item, ...]) -> Values:
    mode = None
    if tagged:
        mode = "tagged"
    elif untagged:
        mode = "access"
    return {"mode": mode, "untagged_vlan": untagged, "tagged_vlans": tuple(dict.fromkeys(tagged))}


def _medium(media: dict[int, str], speed_gbps: float | None) -> str:
    return media.get(int(speed_gbps or 0), OTHER)


def _medium_of_hba(hba: Hba) -> str:
    if hba.kind == "sas":
        return OTHER
    return _medium(FIBRE_CHANNEL if hba.kind == "fibre_channel" else ETHERNET, hba.speed_gbps)


def _cable_values(near: Cable, far: Cable) -> Values:
    """Return the label, color and length that a user entered at either end of a cable."""
    values: Values = {}
    if label := near.label or far.far_label:
        values["label"] = truncate_with_hash(label, MAX_NAME)
    if color := near.colour or far.colour:
        values["color"] = COLORS[color]
    if length := near.length_metres or far.length_metres:
        values |= {"length": length, "length_unit": "m"}
    return values
