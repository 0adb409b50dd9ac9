"""The consultant's question whether the vendor of a new array supports the design."""

from planner.engine.analysis.connections.storage_paths import has_direct_cables
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_in_place
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.open_questions.missing_text import Place
from planner.engine.offers.array_materials import describe_ports, far_ends
from planner.engine.schema import StorageArray

ARRAY_SUPPORT = "array-support"


def unconfirmed_arrays(plan: Plan) -> list[StorageArray]:
    """Return the arrays to be bought. A file server counts only once it has a model."""
    if plan.environment == "lab":
        return []
    arrays = []
    for array in physical_arrays(plan):
        is_product = array.model or plan.type_of(array) != "smb"
        if is_product and not (array.supports_design or is_in_place(plan, array)):
            arrays.append(array)
    return arrays


def support_places(plan: Plan) -> tuple[Place, ...]:
    names = (array.name for array in unconfirmed_arrays(plan))
    return tuple((path("storage", "arrays", name), "supports_design") for name in names)


def support_details(plan: Plan) -> str:
    arrays = unconfirmed_arrays(plan)
    connections = []
    for array in arrays:
        cabled = "cabled directly" if has_direct_cables(plan, array) else "connected"
        connections.append(f"{describe_ports(plan, array)} {cabled} to {far_ends(plan, array)}")
    details = f"The design needs {and_list(dict.fromkeys(connections))}."
    if any(array.supports_design is False for array in arrays):
        details += " The vendor has said no, so change the array or the design before you order."
    return details
