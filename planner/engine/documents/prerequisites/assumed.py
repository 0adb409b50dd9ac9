"""What the teams check because the design assumes it about the guests, drives and arrays."""

from collections.abc import Iterator

from planner.engine.analysis.failures.phrases import names_text
from planner.engine.core.editing.assumptions import assumed_fields, assumed_places
from planner.engine.core.grouping import common
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.documents.acceptance.conditions import uncabled_file_servers
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.documents.prerequisites.model import Owner

Statement = tuple[str, Owner]


def assumed_statements(plan: Plan) -> list[Statement]:
    return [*_guests(plan), *_hardware(plan)]


def _guests(plan: Plan) -> Iterator[Statement]:
    assumed_paths = assumed_places(plan)
    guests = [vm for vm in plan.vms if path("vms", vm.name, "guest_os") in assumed_paths]
    if guests and plan.is_migration:  # The checklist names the systems of new VMs anyway.
        subject = "The VMs" if len(guests) == len(plan.vms) else "VMs with no known guest OS"
        systems = dict.fromkeys(vm.guest_os or "" for vm in guests)
        general_phrase = "the operating systems listed in this plan"
        yield (
            f"{subject} run {and_list(systems) if len(systems) <= 2 else general_phrase}",
            "client",
        )
    nics = [(vm, nic) for vm in plan.vms for nic in vm.nics]
    vlan = common(nic.vlan for _, nic in nics)
    is_assumed = all(
        path("vms", vm.name, "nics", nic.name, "vlan") in assumed_paths for vm, nic in nics
    )
    if is_assumed and vlan:
        yield _assumed_vlan(plan, vlan), "network"
    if plan.is_vmware_migration:
        yield "Any guest OS that Hyper-V does not support will be upgraded or replaced", "client"
        if "vms/*/generation" in assumed_fields(plan) and at_least(plan.windows_server, "2012r2"):
            yield "Each VM's generation matches its firmware (1 for BIOS, 2 for UEFI)", "client"


def _assumed_vlan(plan: Plan, vlan: int) -> str:
    vlans = {network.vlan for network in plan.networks_for("vm") if network.vlan}
    others = " or ".join(map(str, sorted(vlans - {vlan})))
    if others:
        return f"Each VM connects to VLAN {vlan}, unless you assign it to VLAN {others}"
    return f"All VMs connect to VLAN {vlan}"


def _hardware(plan: Plan) -> Iterator[Statement]:
    # A plan has no certification status for pool drives.
    if plan.has_storage("storage_spaces_direct"):
        version = version_name(plan.windows_server)
        yield f"The pool drives are certified for {version}", "order"
    yield from _arrays(plan)
    if len(plan.networks_for("smb")) > 1 and (servers := uncabled_file_servers(plan)):
        yield f"Every storage network has its own connection to {names_text(servers)}", "storage"


def _arrays(plan: Plan) -> Iterator[Statement]:
    """Yield the assumed controllers and ports, on which the failure analysis and tests rely."""
    assumed_paths = assumed_places(plan)
    for array in physical_arrays(plan):
        assumed_ports = []
        for port in array.ports:
            field_path = path("storage", "arrays", array.name, "ports", port.name, "controller")
            if field_path in assumed_paths:
                assumed_ports.append(port)
        controllers = {port.controller for port in assumed_ports}
        if len(controllers) > 1:
            count = in_words(len(controllers), "controller")
            ports = in_words(len(assumed_ports), "host port")
            yield f"{array.name} has {count} and at least {ports}", "storage"
