"""Reads an uploaded VM export, and holds it until its VMs are imported."""

import datetime
import io
from collections.abc import Mapping, Sequence
from dataclasses import asdict

from django.db.models import QuerySet
from django.utils import timezone

from planner.engine.core.text.formatting import pluralize
from planner.engine.importers.vms.column_meanings import AssignedColumn
from planner.engine.importers.vms.files import MissingColumnsError, NotAnExportError, read_inventory
from planner.engine.importers.vms.inventory import Inventory
from planner.engine.importers.vms.sheet_roles import SheetRole
from planner.models import Plan as PlanRow, Team, User, VmImport, VmImportJob, VmListColumns
from planner.models.import_vms import ImportOrigin
from planner.services.background.jobs import Claim, JobError, Progress, claim_job, run_job
from planner.services.uploads import log_refused
from planner.services.workload import moves

HELD_FOR = datetime.timedelta(days=1)
MAX_HELD = 5  # uploaded files per user and plan
STEPS = 2  # progress steps for reading an export
MAX_BYTES_AT_ONCE = 512 * 1024  # larger uploads are left to the worker

ColumnsByList = Mapping[str, Sequence[AssignedColumn]]  # by the fingerprint of a list's headers


def request_reading(
    *,
    row: PlanRow,
    by: User,
    files: Sequence[bytes],
    name: str,
    file_names: Sequence[str] = (),
    origin: str = ImportOrigin.VMS,
) -> VmImportJob:
    """Start reading the uploaded ``files``, and return the job. ``name`` is the name to show."""
    return _start(
        VmImportJob(
            plan=row,
            requested_by=by,
            file_name=name[:200],
            sizes=[len(file) for file in files],
            file_names=list(file_names),
            content=b"".join(files),
            origin=origin,
        )
    )


def read_again(
    upload: VmImport, columns: ColumnsByList, roles: Mapping[str, SheetRole]
) -> VmImportJob:
    """Start reading an upload with other meanings for its columns or sheets, and return the job."""
    return _start(
        VmImportJob(
            plan=upload.plan,
            requested_by=upload.read_by,
            file_name=upload.file_name,
            sizes=upload.sizes,
            file_names=upload.file_names,
            content=upload.files,
            origin=upload.origin,
            columns=[asdict(column) for assigned in columns.values() for column in assigned],
            roles=roles,
            vm_import=upload,
        )
    )


def remember_columns(team: Team, columns: ColumnsByList) -> None:
    """Use these columns whenever a member of the team uploads a list with the same headers."""
    for fingerprint, assigned in columns.items():
        if assigned:
            values = {"columns": [asdict(column) for column in assigned]}
            team.vm_list_columns.update_or_create(fingerprint=fingerprint, defaults=values)
        else:
            team.vm_list_columns.filter(fingerprint=fingerprint).delete()


def _start(job: VmImportJob) -> VmImportJob:
    job.asked_at = timezone.now()
    job.save()
    if sum(job.sizes) <= MAX_BYTES_AT_ONCE and (claim := claim_job(job)):
        run_job(claim, read_vms)
    return job


def read_vms(claim: Claim[VmImportJob]) -> None:
    """Run the job that parses an uploaded VM export."""
    job = claim.job
    progress = Progress(claim)
    progress(0, STEPS, "Reading the file")
    concatenated_files = io.BytesIO(job.content)
    files = [concatenated_files.read(size) for size in job.sizes]
    try:
        inventory = read_inventory(
            *files, names=job.file_names, assigned=_assigned_columns(job), roles=job.roles
        )
    except MissingColumnsError as error:  # Keep the upload, so that the user can assign columns.
        inventory = error.inventory
    except NotAnExportError as error:
        log_refused(f"VM import by account {job.requested_by_id}", sum(job.sizes))
        claim.held.update(content=b"")
        raise JobError(str(error)) from None
    if job.requested_by is None:
        raise JobError("The account that uploaded the file has been deleted.")
    progress(1, STEPS, f"Storing {pluralize(len(inventory.machines), 'row')}")
    if upload := job.vm_import:  # An earlier upload was read again with other columns.
        VmImport.objects.filter(pk=upload.pk).update(content=moves.pack_inventory(inventory))
        claim.finish(content=b"")
        return
    upload = hold_inventory(
        row=job.plan,
        by=job.requested_by,
        inventory=inventory,
        file_name=job.file_name,
        files=files if inventory.lists or inventory.selectable_sheets else (),  # to read them again
        file_names=job.file_names,
        origin=job.origin,
    )
    claim.finish(vm_import=upload, content=b"")


def _assigned_columns(job: VmImportJob) -> list[AssignedColumn]:
    """Return the job's own choice of columns, or else the team's, unless the user is a guest."""
    columns = job.columns
    if not columns:
        team_lists = VmListColumns.objects.filter(
            team=job.plan.team_id, team__memberships__user=job.requested_by_id
        )
        columns = [column for team_list in team_lists for column in team_list.columns]
    return [AssignedColumn(**column) for column in columns]


def hold_inventory(
    *,
    row: PlanRow,
    by: User,
    inventory: Inventory,
    file_name: str,
    files: Sequence[bytes] = (),
    file_names: Sequence[str] = (),
    origin: str = ImportOrigin.VMS,
) -> VmImport:
    """Store a parsed VM export as a pending import for the user who uploaded it.

    This also deletes the user's earlier upload with the same file name, and their oldest uploads
    beyond ``MAX_HELD``.
    """
    VmImport.objects.filter(plan=row, read_by=by, file_name=file_name[:200]).delete()
    for old in pending_import(row, by).defer("content", "files")[MAX_HELD - 1 :]:
        old.delete()
    return VmImport.objects.create(
        plan=row,
        read_by=by,
        read_at=timezone.now(),
        file_name=file_name[:200],
        content=moves.pack_inventory(inventory),
        files=b"".join(files),
        sizes=[len(file) for file in files],
        file_names=list(file_names),
        origin=origin,
    )


def pending_import(row: PlanRow, user: User) -> QuerySet[VmImport]:
    """Return the user's unexpired uploads for this plan that have not been imported yet."""
    since = timezone.now() - HELD_FOR
    return row.vm_imports.filter(read_by=user, read_at__gt=since)


def delete_old_imports() -> None:
    """Delete uploads that were not imported within a day."""
    before = timezone.now() - HELD_FOR
    VmImport.objects.filter(read_at__lte=before).delete()
    VmImportJob.objects.filter(asked_at__lte=before).delete()


def inventory_of_import(vm_import: VmImport) -> Inventory:
    return moves.unpack_inventory(bytes(vm_import.content))
