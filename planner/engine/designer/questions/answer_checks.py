"""Checks an answer against the plan that it is written to. Each check returns what to correct."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from ipaddress import ip_network
from math import isfinite
from typing import TYPE_CHECKING

from planner.engine.analysis.connections.subnets import addresses_in_use
from planner.engine.analysis.network_layout.free_ranges import LAST_VLAN
from planner.engine.core.editing import derived_values
from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.hardware.known_hardware import processors
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.quantities import GROWTH
from planner.engine.designer.networks.nic_cards import MAX_NICS
from planner.engine.designer.networks.unlike_cards import fits_card_tables
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.controllers import STANDBY
from planner.engine.designer.stages.storage import FIRST_VERSION, POOL, storage_types
from planner.engine.schema.fields import normalize_address, normalize_subnet
from planner.engine.sizing.node_count import max_cluster_nodes
from planner.engine.sizing.vms import is_sized

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

MAX_HBA_PORTS = 8
LABEL = r"[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?"
DOMAIN = re.compile(rf"{LABEL}(?:\.{LABEL})+", re.IGNORECASE)
TOO_LONG = f"Enter no more than {derived_values.MAX_TITLE_LENGTH} characters."


def _require(is_valid: object, message: str) -> str | None:
    """Return the error message unless the answer is valid."""
    return None if is_valid else message


def _are_positive(*numbers: float | None) -> bool:
    return all(number is None or (isfinite(number) and number > 0) for number in numbers)


def client(_: Plan, answers: Answers) -> str | None:
    return _require(len(answers.client) <= derived_values.MAX_TITLE_LENGTH, TOO_LONG)


def title(_: Plan, answers: Answers) -> str | None:
    return _require(len(answers.title) <= derived_values.MAX_TITLE_LENGTH, TOO_LONG)


def scenario(plan: Plan, answers: Answers) -> str | None:
    message = "This option changes a running cluster. For another kind of job, create a new plan."
    return _require(not plan.is_change or answers.scenario == plan.scenario, message)


def edition(plan: Plan, answers: Answers) -> str | None:
    if answers.storage == POOL and answers.edition not in (None, "datacenter"):
        return "Storage Spaces Direct requires the Datacenter edition. Select Datacenter."
    if answers.edition == "enterprise" and plan.windows_server != "2008r2":
        name = version_name(plan.windows_server)
        return f"{name} is not available in an Enterprise edition. Select Datacenter."
    return None


def vms(_: Plan, answers: Answers) -> str | None:
    if not answers.vms:
        return "Enter at least one VM."
    is_migration = answers.scenario in ("hyper_v_migration", "vmware_migration")
    if is_migration and all(vm.origin == "new" for vm in answers.vms):
        return "Keep at least one VM to migrate, or plan a new cluster instead of a migration."
    name_counts = Counter(vm.name.casefold() for vm in answers.vms if vm.name)
    for name, count in name_counts.items():
        if count > 1:
            return f"More than one row is named “{name}”. Give each row a unique name."
    for row, vm in enumerate(answers.vms, 1):
        sizes = [("quantity", vm.count), ("vCPU count", vm.vcpus), ("memory size", vm.memory_gib)]
        sizes += [("disk size", disk.size_gib) for disk in vm.disks]
        for label, size in sizes:
            if not _are_positive(size):
                row_name = vm.name or f"row {row}"
                return f"Enter a number greater than 0 as the {label} for {row_name}."
    message = (
        "None of the VMs in the inventory file have both a vCPU count and a memory size. "
        "Select a file that includes both values."
    )
    return _require(any(map(is_sized, answers.vms)), message)


def growth(_: Plan, answers: Answers) -> str | None:
    return _require(
        GROWTH.allows(answers.growth_percent), f"Enter a percentage from {GROWTH.range}."
    )


def failures(plan: Plan, answers: Answers) -> str | None:
    return _failures_fault(answers.failures, max_cluster_nodes(plan))


def _failures_fault(failure_count: int, node_count: int) -> str | None:
    message = f"Enter a number from 0 to {node_count - 1}. At least one node must keep running."
    return _require(0 <= failure_count < node_count, message)


def nodes(plan: Plan, answers: Answers) -> str | None:
    max_nodes = max_cluster_nodes(with_value(plan, "storage/type", answers.storage))
    if not 2 <= answers.nodes <= max_nodes:
        return f"Enter a number of nodes from 2 to {max_nodes}."
    if message := _failures_fault(answers.failures, answers.nodes):
        raise AnswersError("failures", message)  # A returned message would appear at "nodes".
    return None


def processor_vendor(_: Plan, answers: Answers) -> str | None:
    vendors = {processors.processor_vendor(answers.processor), answers.processor_vendor}
    message = f"{answers.processor} is from a different vendor. Change the vendor or the model."
    return _require(len(vendors - {None}) <= 1, message)


def server(_: Plan, answers: Answers) -> str | None:
    sizes = {
        "number of sockets": answers.sockets,
        "number of cores": answers.cores_per_socket,
        "memory size": answers.memory_gib,
    }
    for label, size in sizes.items():
        if not _are_positive(size):
            return f"Enter a {label} greater than 0, or leave it out."
    return None


def storage(plan: Plan, answers: Answers) -> str | None:
    kind, version = answers.storage, plan.windows_server
    if kind == POOL:
        limit = "does not support Storage Spaces Direct"
    else:
        limit = "cannot run VMs from SMB shares"
    message = (
        f"{version_name(version)} {limit}. Select {version_name(FIRST_VERSION[kind])} or later, or "
        "a different storage type."
    )
    return _require(kind in storage_types(version), message)


def capacity(_: Plan, answers: Answers) -> str | None:
    message = "Enter a capacity greater than 0, or leave it blank."
    return _require(_are_positive(answers.usable_gib), message)


def controllers(_: Plan, answers: Answers) -> str | None:
    return _require(answers.controllers in (None, 1, 2), "Enter 1 or 2 controllers.")


def hba_ports(_: Plan, answers: Answers) -> str | None:
    is_valid = answers.hba_ports is None or 1 <= answers.hba_ports <= MAX_HBA_PORTS
    return _require(is_valid, f"Enter 1 to {MAX_HBA_PORTS} HBA ports per node.")


def hba_cards(_: Plan, answers: Answers) -> str | None:
    is_valid = answers.hba_cards is None or 1 <= answers.hba_cards <= (answers.hba_ports or 2)
    return _require(is_valid, "Enter at least one HBA card, and no more cards than HBA ports.")


def fabrics(_: Plan, answers: Answers) -> str | None:
    return _require(answers.fabrics in (None, 1, 2), "Enter 1 or 2 fabrics.")


def standby(plan: Plan, answers: Answers) -> str | None:
    if not answers.standby or STANDBY in assumed_fields(plan):  # A suggestion gives way.
        return None
    if plan.storage.type == "smb":
        return "Only a storage array can have a standby controller. Select one or two controllers."
    if answers.controllers == 1:
        return "An array with a standby controller has two controllers."
    if plan.storage.type == "iscsi" and answers.storage_cabling == "direct":
        return (
            "A standby controller takes over the other's iSCSI addresses, which needs switches. "
            "Change the controllers or the cabling."
        )
    return None


def single_subnet(_: Plan, answers: Answers) -> str | None:
    if answers.single_subnet and answers.storage_cabling == "direct":
        return (
            "Each direct cable is a subnet of its own. Cable the array through switches to use one "
            "subnet."
        )
    return None


def drives(_: Plan, answers: Answers) -> str | None:
    numbers: list[float] = list(answers.drives or ())
    if answers.cache:
        numbers += [answers.cache.drives, answers.cache.size_gib]
    is_valid = all(isfinite(number) and number >= 1 for number in numbers)
    return _require(is_valid, "Enter the number of drives per node and the size of each.")


def nics(_: Plan, answers: Answers) -> str | None:
    if not 2 <= len(answers.nics) <= MAX_NICS:
        return f"Enter 2 to {MAX_NICS} NIC ports per node."
    is_valid = _are_positive(*(speed for speed, _ in answers.nics))
    return _require(is_valid, "Enter the speed of each port in Gbit/s, such as 25.")


def cards(_: Plan, answers: Answers) -> str | None:
    return _cards_fault(answers.cards)


def node_cards(plan: Plan, answers: Answers) -> str | None:
    if not fits_card_tables(plan):
        return "This plan's networks do not fit in one table. Edit the NICs of each node instead."
    return next(filter(None, (_cards_fault(entry.cards) for entry in answers.node_cards)), None)


def _cards_fault(rows: Sequence[Card]) -> str | None:
    if not all(_are_positive(card.ports) and isfinite(card.speed_gbps) for card in rows):
        return "Enter each card's number of ports, and their speed in Gbit/s."
    ports = sum(card.ports for card in rows)
    return _require(
        ports <= MAX_NICS, f"The cards have {ports} ports. Enter up to {MAX_NICS} per node."
    )


def layout(_: Plan, answers: Answers) -> str | None:
    message = (
        "A layout can be chosen only for three NIC ports with iSCSI, on Windows Server 2012 or "
        "later. Remove this answer."
    )
    has_choice = (
        answers.storage == "iscsi" and len(answers.nics) == 3 and answers.windows_server != "2008r2"
    )
    return _require(has_choice or not answers.layout, message)


def vlan_fault(number: int | None) -> str | None:
    message = f"Enter a VLAN ID from 1 to {LAST_VLAN}, or 0 for an untagged network."
    return _require(0 <= (number or 0) <= LAST_VLAN, message)


def subnet_fault(text: str, needed: int, others: Iterable[Plan] = ()) -> str | None:
    try:
        network = ip_network(normalize_subnet(text))
    except ValueError as error:
        return f"{text} {error}."
    used_addresses = {
        address for other in others for address in addresses_in_use(other) if address in network
    }
    if used_addresses:
        needed -= 1  # The other clusters' addresses include the gateway.
    message = f"{network} is too small. Enter a subnet with at least {needed} free addresses."
    return _require(network.num_addresses - 2 - len(used_addresses) >= needed, message)


def subnet(plan: Plan, answers: Answers) -> str | None:
    """Require room for the nodes, the cluster and the gateway."""
    return subnet_fault(answers.subnet, len(plan.nodes) + 2, answers.others)


def node_names(plan: Plan, answers: Answers) -> str | None:
    names = answers.node_names
    if len(names) > len(plan.nodes):
        return (
            f"The cluster has {pluralize(len(plan.nodes), 'node')}. Remove a name, or add a node "
            "first."
        )
    return _require(
        len(set(map(str.casefold, names))) == len(names), "Give each node a unique name."
    )


def domain(_: Plan, answers: Answers) -> str | None:
    message = "Enter the domain's DNS name, such as corp.example.com."
    return _require(DOMAIN.fullmatch(answers.domain), message)


def dns(_: Plan, answers: Answers) -> str | None:
    for address in answers.dns_servers:
        try:
            normalize_address(address)
        except ValueError as error:
            return f"{address} {error}."
    return None
