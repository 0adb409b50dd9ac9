"""Checks whether Windows Admin Center's virtualization mode can manage a planned cluster."""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.network_atc import intents, uses_network_atc
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list


@dataclass(frozen=True, slots=True)
class Condition:
    """A prerequisite of Windows Admin Center's virtualization mode, checked against a plan.

    ``refusal`` says why the plan does not meet it and is empty if it does. ``note`` is a caveat
    that applies even though it is met.
    """

    text: str
    refusal: str = ""
    note: str = ""


def conditions(plan: Plan) -> Iterator[Condition]:
    """Yield the virtualization mode prerequisites that can be checked against the plan.

    A value that is not set never causes a refusal.
    """
    old = [node.name for node in plan.nodes if not at_least(plan.version_of(node), "2022")]
    yield Condition(
        "Windows Server 2022 or 2025 on every node",
        f"An earlier Windows Server version is planned for {and_list(old)}." if old else "",
    )
    domains = {(plan.domain_of(node) or "").casefold() for node in plan.nodes} - {""}
    refusal = ""
    if plan.directory.mode == "workgroup":
        refusal = "The nodes are in a workgroup."
    elif len(domains) > 1:
        refusal = "The nodes are in different domains."
    yield Condition("All nodes in the same domain as the Windows Admin Center server", refusal)
    types = {kind for intent in intents(plan) for kind in intent.types}
    managed = uses_network_atc(plan) and {"Management", "Compute"} <= types
    yield Condition(
        "Network ATC for management and VM traffic",
        "" if managed else "Network ATC must configure both management and VM networking.",
    )
    if plan.storage.type == "storage_spaces_direct":
        note = "Virtualization mode cannot create the storage pool. Use the build kit to create it."
        yield Condition("Storage Spaces Direct", note=note)
    elif plan.has_storage("fibre_channel") and "Storage" not in types:
        note = (
            "Builds released in August 2026 or earlier required a storage intent. Try the latest "
            "build."
        )
        yield Condition("Fibre Channel", note=note)
