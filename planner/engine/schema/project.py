"""Plan classes for the client, the client's requirements, accepted findings and assumptions."""

from typing import Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import Date, Name, Text


@plan_model
class Client:
    """The client that the plan is for, with a contact and an order or project number."""

    name: Text | None = optional("Client", empty="", client_data=True)
    contact: Text | None = optional("Contact", empty="", client_data=True)
    reference: Text | None = optional(
        "Reference", "Enter the order or project number.", empty="", client_data=True
    )


@plan_model
class Requirement:
    """One thing that the client requires of the cluster, such as surviving a node failure.

    ``measure`` selects the analysis that verifies the requirement. If no analysis can, a person
    records the result in ``met`` and the proof, such as a test at handover, in ``evidence``.
    """

    name: Name = required(
        "Requirement", "Enter a single statement that can be verified as met or not met."
    )
    said_by: Text | None = optional("Requested by", "Enter the person's name and role.")
    said_on: Date | None = optional("Date requested")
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
    ) = optional(
        "Verified by",
        "Leave blank if the requirement can be verified only by a test or a manual review.",
    )
    met: bool | None = optional("Met")
    evidence: Text | None = optional(
        "Evidence", "For example, enter the name and date of the test."
    )


@plan_model
class AcceptedFinding:
    """A finding that has been accepted, either permanently or until the date in ``until``.

    ``state`` records the state of the finding's subject at the time of acceptance (see
    ``core.editing.accepted_findings.subject_state``). The acceptance ends when that state changes.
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
    """A note that a plan field's values were derived automatically and are not yet confirmed.

    ``field`` is the field's path with ``*`` in place of object names, such as
    ``nodes/*/memory_gib``. ``sort`` says who has to confirm the values: nobody (``design``), the
    person who orders the hardware (``order``) or the client (``client``). ``settled`` lists the
    individual values that have since been edited or confirmed, as paths such as
    ``nodes/HV01/memory_gib``. ``reason_key`` identifies a reason other than the field's usual one.
    """

    field: Name = required("Value", client_data=False, unique=False)
    reason: Text | None = optional("Reason", client_data=False, unique=False)
    sort: Literal["design", "order", "client"] = required("To be confirmed by")
    settled: tuple[Text, ...] = optional(
        "Edited or confirmed", default=(), client_data=False, unique=False
    )
    reason_key: Text | None = optional("Reason key", added=True, client_data=False, unique=False)
