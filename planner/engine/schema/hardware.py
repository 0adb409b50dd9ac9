"""Plan classes for certification status and cables, shared by nodes, adapters and arrays."""

from typing import Any, Literal

from planner.engine.schema.field_info import optional, plan_model
from planner.engine.schema.fields import CertifiedVersion, Date, Number, Text

CableColor = Literal[
    "blue", "yellow", "red", "green", "orange", "violet", "white", "grey", "aqua", "black"
]


@plan_model
class Certification:
    """A product's status in the Windows Server Catalog, and the version that it applies to."""

    status: Literal["certified", "not_certified", "unknown"] | None = optional(
        "Certification", "Select the status that is listed in the Windows Server Catalog."
    )
    windows_server: CertifiedVersion | None = optional(
        "Certified for", "Hardware is certified separately for each Windows Server version."
    )
    catalog_url: Text | None = optional("Catalog URL", empty="", client_data=False)
    checked_on: Date | None = optional("Checked on", client_data=False)
    note: Text | None = optional("Certification note", empty="", client_data=False)


@plan_model
class Cable:
    """The cable attached to a port. ``far_label`` is the label on its other end.

    ``analysis.connections.cables`` suggests values for the fields that are not set.
    """

    colour: CableColor | None = optional(
        "Cable color", "Select the color of the cable or its marker."
    )
    length_metres: Number | None = optional("Cable length", unit="m")
    label: Text | None = optional(
        "Cable label", "Enter the label on the end of the cable that plugs into this port."
    )
    far_label: Text | None = optional("Far-end label")


def former_name_field(noun: str) -> Any:
    """Declare the field that ties a renamed device to the baseline of a planned change."""
    return optional(
        "Name today",
        f"If this change renames the {noun}, enter the name that it has today.",
        empty="Not renamed",
        client_data=True,
        unique=True,
        added=True,
        work="never",
    )


def replacement_field(noun: str) -> Any:
    """Declare the field that marks a device as new, although the baseline has its name."""
    return optional(
        "Replacement",
        f"Select Yes if a new {noun} replaces the one that has this name today.",
        client_data=True,
        unique=True,
        added=True,
        work="never",
    )
