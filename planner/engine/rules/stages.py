"""Project stages, and the stage by which each open question must be answered.

A certification cannot be looked up before the hardware is chosen, and a WWPN cannot be read before
it is delivered. Such questions are deferred. All others must be answered for the proposal.
"""

from typing import Literal, get_args

from planner.engine.core.paths import names_in

Stage = Literal["proposal", "order", "build", "handover"]
STAGES: tuple[Stage, ...] = get_args(Stage)
STAGE_TITLES: dict[Stage, str] = {
    "proposal": "Proposal",
    "order": "Order",
    "build": "Build",
    "handover": "Handover",
}

# Field names, in any plan class, grouped by the stage at which they are needed.
FIELDS: dict[Stage, frozenset[str]] = {
    "order": frozenset({"certification", "vendor", "model", "free_gib"}),
    "build": frozenset(
        {"dns_servers", "driver", "firmware", "update_level", "update_source"}
        | {"iscsi_initiator", "wwnn", "wwpn"}
    ),
    "handover": frozenset({"backup_product", "monitoring", "rack_unit", "serial"}),
}


def stage_of(field: str) -> Stage:
    """Return the project stage, such as ``proposal``, by which a plan field must have a value.

    ``field`` is the slash-separated path of the field that an open question asks for.
    """
    steps = names_in(field)
    for stage, names in FIELDS.items():
        if not names.isdisjoint(steps):
            return stage
    return "proposal"


def is_later(field: str, stage: Stage) -> bool:
    """Return whether the open question about ``field`` is only due after ``stage``."""
    return STAGES.index(stage_of(field)) > STAGES.index(stage)
