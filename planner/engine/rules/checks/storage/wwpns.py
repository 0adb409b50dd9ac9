"""Rules about the WWPNs of Fibre Channel ports, used by zoning and LUN masking."""

import re
from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.checks.storage.fabrics import on_fibre_channel
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import FabricPort, fabric_ports

WWPN = re.compile(r"(?:[0-9a-f]{2}:){7}[0-9a-f]{2}")  # as spelled in the plan
ZERO_WWPN = ":".join(["00"] * 8)


@rule(
    Level.RISK,
    title="Invalid WWPN",
    why=(
        "Zoning and LUN masking that use an invalid WWPN will not match the actual port, so that "
        "port will provide no storage path."
    ),
    remedy="Copy the 16-digit hexadecimal WWPN from the label or firmware of the HBA or array.",
    source=source("DERIVED"),
    facts=("STO-FC-05",),
    applies=on_fibre_channel,
)
def malformed(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Fibre Channel port whose WWPN is missing, malformed or all zeros."""
    for port in fabric_ports(plan):
        if port.wwpn is None:
            yield Unknown(port.subject, "wwpn")
        elif not WWPN.fullmatch(port.wwpn) or port.wwpn == ZERO_WWPN:
            yield Problem(port.subject, f"{port.label} has an invalid WWPN: {port.wwpn}.")


@rule(
    Level.BLOCKER,
    title="Duplicate WWPN",
    why=(
        "If two ports share a WWPN, zoning and LUN masking cannot distinguish between them, and a "
        "fabric accepts only one of the ports."
    ),
    remedy=(
        "Check both WWPNs against the hardware label or firmware, and enter the unique WWPN for "
        "each port."
    ),
    source=source("PRACTICE"),
    facts=("STO-FC-05",),
    applies=on_fibre_channel,
)
def duplicate(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each port that has the same WWPN as another port.

    Another rule reports open questions for missing WWPNs.
    """
    owners: dict[str, list[FabricPort]] = {}
    for port in fabric_ports(plan):
        if port.wwpn is not None and port.wwpn != ZERO_WWPN:
            owners.setdefault(port.wwpn.casefold(), []).append(port)
    for wwpn, ports in owners.items():
        if len(ports) > 1:
            for port in ports:
                others = join_names(other.label for other in ports if other is not port)
                yield Problem(port.subject, f"{port.label} has the same WWPN ({wwpn}) as {others}.")
