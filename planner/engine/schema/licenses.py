"""The plan class for the Windows Server licenses that a client already has."""

from typing import Annotated, Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import WholeNumber

MAX_LICENSED_CORES = 1_000_000

LicenseKind = Literal["none", "oem", "volume", "software_assurance"]
LicensedVersion = Literal["2016", "2019", "2022", "2025"]
LicensedEdition = Literal["standard", "datacenter"]
LicensedCores = Annotated[int, WholeNumber(0, MAX_LICENSED_CORES)]


@plan_model
class OwnedLicenses:
    """What the client says about the core licenses that are available to this cluster."""

    kind: LicenseKind = required("Existing licenses", added=True, work="never")
    version: LicensedVersion | None = optional(
        "Licensed version", "The newest version that the client may run.", added=True, work="never"
    )
    edition: LicensedEdition | None = optional("Licensed edition", added=True, work="never")
    cores: LicensedCores | None = optional("Licensed cores", added=True, work="never")
