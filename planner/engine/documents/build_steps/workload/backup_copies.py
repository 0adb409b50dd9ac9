"""The steps and tests for a backup that we supply, its second copy and its immutability."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.core.workload.backup import Protection, backup_vm, protection_of, retention_of
from planner.engine.core.workload.vm_origins import rows_of
from planner.engine.documents.acceptance.conditions import backup_product
from planner.engine.documents.acceptance.model import Wording
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.content.steps import instructions
from planner.engine.vm_moves.choices import wanted_methods
from planner.engine.vm_moves.method_limits import FROM_BACKUP

CONSOLE = "the backup console"
LINUX = "Install Linux on it, format its backup volume with XFS, and give it no other role."


def install_backup(plan: Plan) -> Iterator[str]:
    product = backup_product(plan) or "the backup software"
    if protection_of(plan).needs_vm:
        yield f"Rack the backup server, and connect it to the management network. {LINUX}"
        yield (
            f"{_create_vm(plan)}, and install {product} in it. Keep its configuration backup "
            "outside the cluster."
        )
        yield _harden(protection_of(plan))
    else:
        yield (
            "Rack the backup server, connect it to the management network, and install its "
            f"operating system and {product}. Use a file system with block cloning (ReFS or XFS)."
        )
    yield f"Add the cluster, and create a job that keeps {retention_of(plan)}."
    if rows_of(plan, "existing") and any(method in FROM_BACKUP for method in wanted_methods(plan)):
        yield "Also add the existing hosts, whose VMs are migrated by restoring this backup."
    if rows_of(plan, "physical"):
        yield "Install the backup agent on each physical server that becomes a VM."


def _harden(protection: Protection) -> str:
    server = "second backup server" if protection.copy_site else "backup server"
    return (
        f"Register the {server} as a hardened repository that keeps backups immutable for "
        f"{pluralize(protection.immutable_days, 'day')}."
    )


def _create_vm(plan: Plan) -> str:
    vm = backup_vm(plan)
    if vm is None:
        return "Create a highly available VM"
    if vm.origin != "new":
        return f"Prepare the VM {vm.name}"
    size = f" with {vm.vcpus} vCPUs and {gib(vm.memory_gib)}" if vm.vcpus and vm.memory_gib else ""
    return f"Create the highly available VM {vm.name}{size}"


def protect_backups(plan: Plan, *, with_tests: bool = False) -> Iterator[Step]:
    """Yield the steps. A plan without acceptance tests needs them ``with_tests``."""
    protection = protection_of(plan)
    if test := copy_test(protection):
        system = LINUX if protection.immutable_days else "Install it with ReFS or XFS."
        yield once(
            f"Copy the backups to {protection.copy_site}",
            CONSOLE,
            key="copy-backups",
            how=(
                f"Rack the second backup server at {protection.copy_site}, and connect it to the "
                f"client's link. {system}",
                *([_harden(protection)] if protection.immutable_days else ()),
                f"Create a copy job for all VMs that keeps {retention_of(plan)}.",
                *(instructions(test.do) if with_tests else ()),
            ),
            expected=test.expect if with_tests else "The copy job can reach the second server.",
        )
    if test := immutability_test(protection):
        days = pluralize(protection.immutable_days, "day")
        yield once(
            "Make the backups immutable",
            CONSOLE,
            key="make-backups-immutable",
            how=(
                "Keep the hardened repository out of the domain, and turn off SSH on it.",
                "Enable GFS retention with weekly full backups in the copy job, because its "
                "backups are not immutable otherwise."
                if protection.copy_site
                else "Schedule weekly full backups in the job, because immutability needs them.",
                *(instructions(test.do) if with_tests else ()),
            ),
            expected=test.expect if with_tests else f"The repository locks backups for {days}.",
        )


def copy_test(protection: Protection) -> Wording | None:
    if not protection.copy_site:
        return None
    return Wording(
        f"Run the copy job, and restore one VM from the copy at {protection.copy_site}, under "
        "another name and without a network.",
        "The restored VM starts.",
    )


def immutability_test(protection: Protection) -> Wording | None:
    if not protection.immutable_days:
        return None
    return Wording(
        "Back up a test VM to the immutable server. As the backup administrator, try to delete "
        "that backup.",
        "The deletion fails, and the backup can still be restored.",
    )
