"""The client, the client's requirements, accepted findings and assumed values."""

from typing import Literal

from planner.schema.field_info import optional, plan_model, required
from planner.schema.fields import Date, Name, Text


@plan_model
class Client:
    """Client and project of the plan."""

    name: Text | None = optional("Client", empty="", client_data=True)
    contact: Text | None = optional("Contact", empty="", client_data=True)
    reference: Text | None = optional(
        "Reference", "Order or project number.", empty="", client_data=True
    )


@plan_model
class Requirement:
    """What the client demands, in one statement; ``measure`` is what an analysis has to show.

    ``met`` and ``evidence`` are for what no analysis can tell, such as a test at the handover.
    """

    name: Name = required("Requirement", "One statement that can be met or missed.")
    said_by: Text | None = optional("Required by", "Name and role.")
    said_on: Date | None = optional("Required on")
    measure: (
        Literal[
            "node_failure",
            "maintenance_failure",
            "component_failure",
            "redundancy",
            "site_failure",
            "recovery",
            "growth",
            "supported",
        ]
        | None
    ) = optional("Proven by", "Leave empty if only a test or a person can tell.")
    met: bool | None = optional("Met")
    evidence: Text | None = optional("Evidence", "Such as the test and its date.")


@plan_model
class AcceptedFinding:
    """An accepted finding, ``until`` a date or permanently.

    ``state`` describes the subject when it was accepted (``core.accepted_findings.subject_state``):
    the acceptance ends when that changes.
    """

    rule: Name = required("Rule")
    subject: Text = required("Component")
    reason: Text | None = optional("Reason")
    by: Text | None = optional("Accepted by")
    on: Date | None = optional("Accepted on")
    until: Date | None = optional("Accepted until")
    state: Text | None = optional("State when accepted")


@plan_model
class Assumption:
    """A kind of assumed value, derived from other values.

    ``field`` is its path with ``*`` for names: ``nodes/*/memory_gib``. ``sort`` says who can
    confirm it: nobody (``design``), the person who orders the hardware, or the client. ``settled``
    are the places that were edited or confirmed since, as paths by names.
    """

    field: Name = required("Value", client_data=False, unique=False)
    reason: Text | None = optional("Reason", client_data=False, unique=False)
    sort: Literal["design", "order", "client"] = required("To be confirmed by")
    settled: tuple[Text, ...] = optional(
        "Edited or confirmed", default=(), client_data=False, unique=False
    )
