"""Prerequisites for the hardware order and for the client, such as maintenance windows."""

from collections.abc import Iterator

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.recovery import replica_groups
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list, number, pluralize
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.core.workload.vm_origins import new_vm_count, source_servers
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.acceptance.conditions import is_declined
from planner.engine.documents.build_steps.plan_terms import has_server_core, is_rolling_upgrade
from planner.engine.documents.prerequisites.backups import backup_system, rehearsals
from planner.engine.documents.prerequisites.model import (
    Prerequisite,
    ask_for,
    during_build,
    need,
)
from planner.engine.documents.prerequisites.recovery_site import recovery_site, second_copy_site
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.licenses import is_pack, license_pieces
from planner.engine.offers.materials import has_blanks
from planner.engine.offers.pieces import owned_pieces
from planner.engine.rules.queries.installation_media import needed_media


def order(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the prerequisites that have to be ordered: hardware, licenses and install media."""
    yield _media(plan)
    if plan.environment == "lab":
        return
    if not is_rolling_upgrade(plan):
        if has_blanks(bill_of_materials(plan)):
            yield need("The blanks in the bill of materials, such as cable lengths, are filled in")
        state = "are on site and available" if owned_pieces(plan) else "have been delivered"
        yield need(
            f"The hardware and cables in the bill of materials {state}",
            "So are any rails, power cords and management cables that it does not include."
            if owned_pieces(plan)
            else "So have the rails, power cords and management cables that it does not include.",
            facts=("CERT-01",),
        )
    if licenses := license_pieces(plan):
        yield need(
            "The licenses in the bill of materials have been purchased",
            facts=("LIC-07", "LIC-03", "LIC-04") if any(map(is_pack, licenses)) else ("LIC-07",),
        )


def client(plan: Plan, dates: ProjectDates | None) -> Iterator[Prerequisite]:
    if has_server_core(plan):
        yield _management_computer(plan)
    if plan.quorum.witness.type == "cloud" and at_least(plan.oldest_version, "2016"):
        yield need(
            "An Azure storage account is available for the cloud witness",
            "Use a standard general-purpose account with LRS or ZRS redundancy.",
            "Allow storage account key access, and provide the key separately from this document.",
            facts=("QRM-21",),
        )
    if replica_groups(plan):
        yield from during_build(*recovery_site(plan, dates))
    yield from during_build(*second_copy_site(plan))
    yield from backup_system(plan, dates)
    yield from _operation(plan)
    if not plan.is_change:  # A change plan names the tasks that need a window.
        yield _window(plan)
    if plan.environment != "lab":
        yield need("The client has named a decision-maker and a deputy, and each team a contact")
    yield need(
        "A guest OS image and a free IP address on each VM network are available for a test VM"
    )
    if plan.vms:
        yield from _vms(plan)
    yield from rehearsals(plan, dates)


def _media(plan: Plan) -> Prerequisite:
    build_notes = dict.fromkeys(
        f"Use media with build {media.build} or later for {reason}."
        for _, media, reason in needed_media(plan)
    )
    system = version_name(plan.windows_server)
    is_free = plan.edition == "hyper_v_server"
    if is_free:
        system = system_name(plan.windows_server, plan.edition)
    language = f" ({plan.host.locale})" if plan.host.locale else ""
    return need(
        "Installation media, drivers and firmware packages are available on site",
        f"The nodes need {system}{language}.",
        *build_notes,
        "" if is_free else "Activation requires product keys or a KMS host.",
        facts=("OS-05", "CERT-22"),
    )


def _management_computer(plan: Plan) -> Prerequisite:
    return need(
        "A management computer with access to the nodes is available",
        f"It needs the management tools for {version_name(plan.windows_server)}.",
        "" if plan.directory.mode == "workgroup" else "Join it to the domain.",
    )


def _operation(plan: Plan) -> Iterator[Prerequisite]:
    operations = plan.operations
    products = (
        ("A monitoring system", operations.monitoring, "OPS-16"),
        ("A source for Windows updates", operations.update_source, "OPS-11"),
    )
    for system, product, fact in products:
        if not is_declined(product):
            product_note = f"The plan specifies {product}." if product else ask_for("Product")
            yield from during_build(need(f"{system} is available", product_note, facts=(fact,)))
    if plan.host.antivirus:
        share_note = "On the server that hosts the witness share, exclude the share's folder."
        yield need(
            "The antivirus policy allows exclusions for Hyper-V and Failover Clustering",
            share_note if plan.quorum.witness.type == "file_share" else "",
            facts=("CSV-25",),
        )


def _window(plan: Plan) -> Prerequisite:
    minutes = plan.operations.migration_window_minutes
    drains_nodes = is_rolling_upgrade(plan) and can_live_migrate(plan)
    return need(
        "The maintenance windows in the schedule are agreed"
        if plan.moves_from_hosts
        else "Maintenance windows are scheduled for the build and its tests",
        f"Allow {number(minutes)} minutes to drain each node." if minutes and drains_nodes else "",
        facts=("LM-22",),
    )


def _vms(plan: Plan) -> Iterator[Prerequisite]:
    count = pluralize(total_load(plan).vms - new_vm_count(plan), "VM")
    if plan.is_hyper_v_migration:
        yield need(
            f"Administrator access to the {source_servers(plan, 'existing Hyper-V hosts')} is "
            "available",
            f"The build team needs this access to migrate {count}.",
        )
        yield from during_build(need("A date has been agreed for each wave of VMs"))
    elif plan.is_vmware_migration:
        yield need(
            "Administrator access to the VMware environment and to each guest OS is available",
            f"The build team needs this access to convert {count} and remove VMware Tools.",
        )
        yield need(
            "A VM conversion tool has been chosen and licensed",
            "The computer that runs the tool must be able to reach vCenter, the ESXi hosts and the "
            "nodes.",
        )
        rollback = (
            "Keep the VMware hosts available until the migrated VMs have been accepted, so that a "
            "rollback remains possible."
        )
        if kept_hosts(plan):
            rollback = (
                "Each wave must be accepted before the host that its rollback needs is erased."
            )
        yield from during_build(
            need(
                "Every VM has a current backup, and its cutover has been scheduled with its owner",
                f"Each VM is offline during its cutover. {rollback}",
            )
        )
    elif not is_rolling_upgrade(plan):
        guests = dict.fromkeys(vm.guest_os for vm in plan.vms if vm.guest_os)
        yield need(
            "The list of VMs is confirmed",
            "Installation media, licenses and IP addresses are available for each new VM.",
            f"The planned VMs run {and_list(guests)}." if guests else "",
            "" if all(vm.guest_os for vm in plan.vms) else "Confirm the guest OS of each VM.",
            facts=("LIM-44",),
        )
    if new_vm_count(plan):
        yield need("Installation media, licenses and IP addresses are available for each new VM")
    if plan.environment != "lab":
        yield need("Someone will test and accept the VMs", ask_for("Name"))
