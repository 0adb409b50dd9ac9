"""Plan classes for certification status and cables, shared by nodes, adapters and arrays."""

from typing import Literal

from planner.schema.field_info import optional, plan_model
from planner.schema.fields import CertifiedVersion, Date, Number, Text

CableColour = Literal[
    "blue", "yellow", "red", "green", "orange", "violet", "white", "grey", "aqua", "black"
]


@plan_model
class Certification:
    """A product's status in the Windows Server Catalog, and the version that it applies to."""

    status: Literal["certified", "not_certified", "unknown"] | None = optional(
        "Certification", "As listed in the Windows Server Catalog."
    )
    windows_server: CertifiedVersion | None = optional(
        "Certified for", "Each Windows Server version is certified separately."
    )
    catalog_url: Text | None = optional("Catalog address", empty="", client_data=False)
    checked_on: Date | None = optional("Checked on", client_data=False)
    note: Text | None = optional("Certification note", empty="", client_data=False)


@plan_model
class Cable:
    """The cable attached to a port. ``far_label`` is the label on its other end.

    ``analysis.connections.cables`` suggests values for the fields that are not set.
    """

    colour: CableColour | None = optional("Cable colour", "Of the cable, or of its marker.")
    length_metres: Number | None = optional("Cable length", unit="m")
    label: Text | None = optional("Cable label", "On the end at this port.")
    far_label: Text | None = optional("Label at the other end")
