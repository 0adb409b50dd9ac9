"""Infers what kind of array a plan describes: its storage type and how it uses subnets."""

import ipaddress
import re
from collections.abc import Mapping
from dataclasses import dataclass

from planner.engine.schema import ArrayPort, Network, StorageArray, Switch

OVER_NETWORKS = ("iscsi", "smb")
# The Alletra 5000 and 6000 series are the successors of the Nimble arrays.
EQUALLOGIC_OR_NIMBLE = re.compile(r"equal+ogic|eqlogic|nimble|alletra\W*[56]\d{3}", re.IGNORECASE)
# EqualLogic models from the PS4100 and PS6100 on. The PS6500 and PS6510 are older (STO-ISCSI-22).
WITH_PORT_FAILOVER = re.compile(
    r"\bPS[\s-]?M?(?:4100|6100|4110|6110|4210|6210|6610)", re.IGNORECASE
)
WITH_ONE_PORT = re.compile(r"\bPS[\s-]?M?[46]110", re.IGNORECASE)
NAS = re.compile(
    r"synology|(?:disk|rack)station|qnap|netgear|buffalo|asustor|terramaster|(?:true|free)nas",
    re.IGNORECASE,
)
# These series of Synology, QNAP and TrueNAS have a second controller or a bay for one.
DUAL_CONTROLLER_NAS = re.compile(
    r"\b(?:(?:uc|pas)\d{4}|sa\d{4}d|es\d{4}\w?dc|[fhmxz]\d\d0?)\b", re.IGNORECASE
)
ACTIVE_PASSIVE_NAS = re.compile(r"\bsa\d{4}d\b", re.IGNORECASE)  # Synology's SA3200D and SA3400D
TWO_SUBNET_ARRAYS = re.compile(
    r"power\W?vault|\bm[de]\W?[345](?:\b|\d)|\bmsa(?:\b|\d)", re.IGNORECASE
)


def is_single_controller_nas(array: StorageArray) -> bool:
    """Return whether an array is of a kind that has one controller and no bay for a second."""
    name = f"{array.vendor or ''} {array.model or ''}"
    return bool(NAS.search(name)) and not DUAL_CONTROLLER_NAS.search(name)


def is_active_passive(array: StorageArray, storage_type: str | None) -> bool:
    """Return whether a model has a standby controller that its addresses do not already imply."""
    if storage_type == "fibre_channel" and is_equallogic_or_nimble(array):
        return True
    return storage_type in ("iscsi", "fibre_channel") and _matches(array, ACTIVE_PASSIVE_NAS)


def uses_single_subnet(array: StorageArray) -> bool:
    """Return whether an array has all of its iSCSI ports in one subnet."""
    if array.single_subnet is not None:
        return array.single_subnet
    return is_equallogic_or_nimble(array)


def supports_single_subnet(array: StorageArray) -> bool | None:
    """Return whether an array's vendor supports one iSCSI subnet, or None if nobody has said."""
    if array.single_subnet_support in ("yes", "no"):
        return array.single_subnet_support == "yes"
    is_only_described = array.single_subnet and array.single_subnet_support == "unknown"
    if array.single_subnet is not None and not is_only_described:
        return array.single_subnet
    if is_equallogic_or_nimble(array):
        return True
    return False if _matches(array, TWO_SUBNET_ARRAYS) else None


def is_equallogic_or_nimble(array: StorageArray) -> bool:
    """Return whether an array is from a family known for one subnet and a standby controller."""
    return _matches(array, EQUALLOGIC_OR_NIMBLE) or has_port_failover(array)


def has_port_failover(array: StorageArray) -> bool:
    """Return whether a standby port replaces its active twin when that loses its link."""
    return _matches(array, WITH_PORT_FAILOVER)


def has_one_port_per_controller(array: StorageArray) -> bool:
    return _matches(array, WITH_ONE_PORT)


def _matches(array: StorageArray, models: re.Pattern[str]) -> bool:
    return any(models.search(text) for text in (array.vendor, array.model, array.target) if text)


@dataclass(frozen=True, slots=True)
class PortTargets:
    """The switches and networks that array ports can connect to, keyed by case-folded name."""

    switches: Mapping[str, Switch]
    networks: Mapping[str, Network]

    def type_of(self, array: StorageArray, main_type: str | None) -> str | None:
        """Infer an array's storage type from its ports, or return None if they are unclear.

        WWPNs, networks and an iSCSI target name take precedence over switches, because a port may
        be cabled to the wrong switch. ``main_type`` is the plan's own storage type.
        """
        stated_types = {self._type_by_address(port, main_type) for port in array.ports} - {None}
        if stated_types:
            return stated_types.pop() if len(stated_types) == 1 else None
        if array.target:
            return "iscsi"
        switch_types = {self._type_by_switch(port, main_type) for port in array.ports} - {None}
        return switch_types.pop() if len(switch_types) == 1 else None

    def _type_by_address(self, port: ArrayPort, main_type: str | None) -> str | None:
        if port.wwpn:
            return "fibre_channel"
        purposes = {purpose for network in self._networks(port) for purpose in network.purposes}
        storage_purposes = purposes.intersection(OVER_NETWORKS)
        if main_type in storage_purposes:
            return main_type
        return storage_purposes.pop() if len(storage_purposes) == 1 else None

    def _networks(self, port: ArrayPort) -> list[Network]:
        """Return the network that a port names, or else those that contain its IP address."""
        if port.network:
            named_network = self.networks.get(port.network.casefold())
            return [named_network] if named_network else []
        if port.address is None:
            return []
        address = ipaddress.ip_address(port.address)
        return [
            network
            for network in self.networks.values()
            if network.subnet and address in ipaddress.ip_network(network.subnet)
        ]

    def _type_by_switch(self, port: ArrayPort, main_type: str | None) -> str | None:
        """Infer the storage type from the switch that a port is connected to.

        An Ethernet switch with DCB is inconclusive, because it may carry Fibre Channel.
        """
        switch = self.switches.get((port.switch or "").casefold())
        if switch is None or switch.kind is None:
            return None
        if switch.kind == "fibre_channel":
            return "fibre_channel"
        if main_type in OVER_NETWORKS:
            return main_type
        return None if switch.dcb or switch.fabric else "iscsi"
