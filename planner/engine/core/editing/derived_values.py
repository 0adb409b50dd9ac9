"""The values that are spelled out from other values of a plan, such as an IQN from a node name.

Design decisions, such as the size of the servers, are not among them. Only the designer changes
those.

``DERIVATIONS`` has a ``follow`` function for each such field. It gets a ``ValuePair``, which holds
one value and its *owner*, the object with the field, both before and after the edit.
"""

from collections.abc import Callable, Iterator
from ipaddress import ip_address, ip_network
from typing import Any, NamedTuple

from planner.engine.core.editing.plan_edit import PlanEdit, ValuePair
from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.volume_names import plain_volume_name
from planner.engine.schema import Node
from planner.engine.schema.fields import same_name

MAX_TITLE_LENGTH = 200
MAX_GROWTH_PERCENT_PER_YEAR = 1000  # a plan accepts any rate, and compounding one could overflow
MICROSOFT_IQN = "iqn.1991-05.com.microsoft:"  # STO-ISCSI-09, followed by the name of the host
YEARS_OF_GROWTH = 3  # years of growth that the first purchase covers


def default_title(client: str | None) -> str:
    return f"Hyper-V cluster for {client}"[:MAX_TITLE_LENGTH] if client else "Hyper-V cluster"


def default_organizational_unit(cluster: str, domain: str) -> str:
    components = ",".join(f"DC={label}" for label in domain.split("."))
    return f"OU={cluster},OU=Clusters,{components}"


def default_iqn(plan: Plan, node: Node) -> str:
    """Return the iSCSI initiator name that Windows assigns to a node."""
    domain = plan.domain_of(node)
    host_name = f"{node.name}.{domain}" if domain else node.name
    return f"{MICROSOFT_IQN}{host_name}".lower()


def default_witness_path(file_server: str, cluster: str) -> str:
    return rf"\\{file_server}\{cluster}-Witness"


def default_vm_path(plan: Plan) -> str | None:
    """Return a folder on the first volume for VMs, or None if the plan has no such volume."""
    volume = next((volume for volume in plan.storage.volumes if volume.purpose == "csv"), None)
    if volume is None:
        return None
    name = plain_volume_name(volume.name)
    if plan.storage.type == "smb":
        return rf"\\{volume.array}\{name}\VMs" if volume.array else None
    return rf"{plan.host.system_drive or 'C:'}\ClusterStorage\{name}\VMs"


def total_growth_percent(percent_per_year: float) -> int:
    """Return the compound growth over ``YEARS_OF_GROWTH`` years."""
    return round(100 * ((1 + percent_per_year / 100) ** YEARS_OF_GROWTH - 1))


Follow = Callable[[PlanEdit, ValuePair], Any]


class Derivation(NamedTuple):
    """How the values of a field follow an edit.

    ``sources`` returns the parts of a plan that the field depends on. If they changed, ``follow``
    returns what one value becomes, which may be its old value.
    """

    sources: Callable[[Plan], object]
    follow: Follow


def _by_formula(formula: Callable[[Plan, Any], Any]) -> Follow:
    """Recompute a value with ``formula(plan, owner)`` if the edit changes the formula's result.

    A value stays as it is while the formula lacks an input, which it signals by returning None.
    """

    def follow(edit: PlanEdit, pair: ValuePair) -> Any:
        new_value = formula(edit.after, pair.owner)
        is_same = new_value is None or new_value == formula(edit.before, pair.old_owner)
        return pair.old_value if is_same else new_value

    return follow


def _by_formula_if_derived(formula: Callable[[Plan, Any], Any]) -> Follow:
    """Follow a formula only if the value came from it, because the field has other origins too."""

    def follow(edit: PlanEdit, pair: ValuePair) -> Any:
        came_from_formula = pair.old_value == formula(edit.before, pair.old_owner)
        return _by_formula(formula)(edit, pair) if came_from_formula else pair.old_value

    return follow


def _organizational_unit(plan: Plan, _: object) -> str | None:
    name, domain = plan.cluster.name, plan.directory.domain
    return default_organizational_unit(name, domain) if name and domain else None


def _growth_percent(plan: Plan, _: object) -> int | None:
    per_year = plan.capacity.growth_percent_per_year
    if per_year is None or per_year > MAX_GROWTH_PERCENT_PER_YEAR:
        return None
    return total_growth_percent(per_year)


def _share_on_file_server(plan: Plan, _: object) -> str | None:
    arrays, cluster = plan.storage.arrays, plan.cluster.name
    return default_witness_path(arrays[0].name, cluster) if arrays and cluster else None


def _follow_witness_path(edit: PlanEdit, pair: ValuePair) -> Any:
    """Follow the names of the file server and the cluster, or clear a path that is now unused."""
    was_file_share = pair.old_owner.type == "file_share"
    may_have_path = pair.owner.type in ("file_share", "usb", None)
    if was_file_share and not may_have_path:
        return None
    return _by_formula(_share_on_file_server)(edit, pair)


def _follow_vm_vlan(edit: PlanEdit, pair: ValuePair) -> Any:
    """Return the new VLAN of the VM network that a virtual NIC was on."""
    for network in edit.after.networks_for("vm"):
        old_network = edit.before.network_by_name.get(edit.former_name("networks", network.name))
        was_on_network = old_network is not None and old_network.vlan == pair.old_value
        if was_on_network and network.vlan is not None:
            return network.vlan
    return pair.old_value


def _follow_subnet(edit: PlanEdit, pair: ValuePair) -> Any:
    """Return the address with the same host number in its network's new subnet.

    An address stays as it is if it is still in the subnet, or if its host number does not exist
    there or is in use.
    """
    # A gateway belongs to the network itself. The owners of other addresses refer to a network.
    name = pair.owner.network if hasattr(pair.owner, "network") else pair.owner.name
    network = edit.after.network_by_name.get((name or "").casefold())
    if network is None or not network.subnet:
        return pair.old_value
    old_network = edit.before.network_by_name.get(edit.former_name("networks", network.name))
    if old_network is None or not old_network.subnet:
        return pair.old_value

    address = ip_address(pair.old_value)
    old_subnet = ip_network(old_network.subnet)
    new_subnet = ip_network(network.subnet)
    host_number = int(address) - int(old_subnet.network_address)
    fits_new_subnet = 0 < host_number < new_subnet.num_addresses - 1
    if address in new_subnet or address not in old_subnet or not fits_new_subnet:
        return pair.old_value
    new_address = str(new_subnet[host_number])
    is_taken = new_address != pair.value and new_address in _addresses_on(edit.after, network.name)
    return pair.old_value if is_taken else new_address


def _addresses_on(plan: Plan, name: str) -> Iterator[str | None]:
    """Yield the addresses that may be in use on a network."""
    network = plan.network_by_name[name.casefold()]
    yield from (network.gateway, *network.dns_servers, *plan.directory.dns_servers)
    yield from (node.management_address for node in plan.nodes)
    holders: list[Any] = [*plan.cluster.addresses]
    holders += [adapter for node in plan.nodes for adapter in (*node.interfaces, *node.hbas)]
    holders += [port for array in plan.storage.arrays for port in array.ports]
    yield from (holder.address for holder in holders if same_name(holder.network or "", name))


_IN_SUBNET = Derivation(lambda plan: plan.networks, _follow_subnet)

DERIVATIONS: dict[str, Derivation] = {
    "title": Derivation(
        lambda plan: plan.client.name,
        _by_formula_if_derived(lambda plan, _: default_title(plan.client.name)),
    ),
    "cluster/organizational_unit": Derivation(
        lambda plan: (plan.cluster.name, plan.directory.domain), _by_formula(_organizational_unit)
    ),
    "nodes/*/iscsi_initiator": Derivation(
        lambda plan: (plan.nodes, plan.directory.domain), _by_formula(default_iqn)
    ),
    "nodes/*/numa_nodes": Derivation(
        lambda plan: plan.nodes, _by_formula_if_derived(lambda _, node: node.processor.sockets)
    ),
    "nodes/*/processor/vendor": Derivation(
        lambda plan: plan.nodes, _by_formula(lambda _, processor: processor_vendor(processor.model))
    ),
    "quorum/witness/path": Derivation(
        lambda plan: (plan.quorum, plan.cluster.name, plan.storage), _follow_witness_path
    ),
    "host/vm_path": Derivation(
        lambda plan: (plan.host, plan.storage), _by_formula(lambda plan, _: default_vm_path(plan))
    ),
    "capacity/growth_percent": Derivation(
        lambda plan: plan.capacity, _by_formula_if_derived(_growth_percent)
    ),
    "networks/*/dns_servers": Derivation(
        lambda plan: plan.directory,
        _by_formula_if_derived(lambda plan, _: plan.directory.dns_servers),
    ),
    "networks/*/gateway": _IN_SUBNET,
    "cluster/addresses/*/address": _IN_SUBNET,
    "nodes/*/interfaces/*/address": _IN_SUBNET,
    "storage/arrays/*/ports/*/address": _IN_SUBNET,
    "vms/*/nics/*/vlan": Derivation(lambda plan: plan.networks, _follow_vm_vlan),
    "vms/*/guest_os": Derivation(
        lambda plan: plan.windows_server,
        _by_formula_if_derived(lambda plan, _: version_name(plan.windows_server)),
    ),
}


def derived_value(edit: PlanEdit, field: str, pair: ValuePair) -> Any:
    """Return what an assumed value of ``field`` would be after an edit if nobody touched it.

    A copied node is given the default IQN, so that counts as derived although the node is new.
    """
    if pair.old_value in (None, ()):
        is_new_node = field == "nodes/*/iscsi_initiator" and pair.old_owner is None
        return default_iqn(edit.after, pair.owner) if is_new_node else None
    return DERIVATIONS[field].follow(edit, pair)


def is_affected(edit: PlanEdit, field: str) -> bool:
    """Return whether an edit changed anything that the values of ``field`` are derived from."""
    if field not in DERIVATIONS:
        return False
    sources = DERIVATIONS[field].sources
    return sources(edit.before) != sources(edit.after)
