"""The plan classes for what a job sells beside the cluster."""

from typing import Annotated, Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    CountFromOne,
    FreeText,
    Name,
    Number,
    Text,
    VmRef,
    WholeNumber,
)

MAX_CALS = 1_000_000
IMMUTABLE_DAYS = (7, 3650)  # A hardened repository allows no fewer.
MAX_PLACE_LENGTH = 80

Cals = Annotated[int, WholeNumber(0, MAX_CALS)]
ImmutableDays = Annotated[int, WholeNumber(*IMMUTABLE_DAYS)]
Place = Annotated[str, FreeText(max_length=MAX_PLACE_LENGTH)]
ServerRole = Literal["backup", "backup_copy", "recovery"]


@plan_model
class Software:
    """The licenses that this job sells, apart from those for the hosts."""

    cals: Cals | None = optional("Windows Server CALs", added=True, work="never")
    rds_cals: Cals | None = optional("Remote Desktop CALs", added=True, work="never")
    cal_type: Literal["user", "device"] | None = optional(
        "CALs per", empty="User", added=True, work="never"
    )
    sql_license: Literal["standard_core", "enterprise_core", "standard_server"] | None = optional(
        "SQL Server", empty="None", added=True, work="never"
    )
    sql_vms: tuple[VmRef, ...] = optional("SQL Server VMs", default=(), added=True, work="never")
    sql_cals: Cals | None = optional("SQL Server CALs", added=True, work="never")


@plan_model
class OtherServer:
    """What is known about a backup server or the recovery host. It adds no purchase by itself."""

    name: Name = required("Name", added=True, work="never")
    role: ServerRole | None = optional("Role", added=True, work="never")
    model: Text | None = optional("Model", client_data=False, added=True, work="never")
    cores: CountFromOne | None = optional("Cores", empty="Automatic", added=True, work="never")
    height_units: Number | None = optional("Height", unit="U", added=True, work="never")
    power_watts: Number | None = optional("Power", unit="W", added=True, work="never")
