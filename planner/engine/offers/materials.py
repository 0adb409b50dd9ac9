"""The line of a bill of materials, and the helpers that word its specification."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Literal, get_args

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import WRITE_IN, and_list
from planner.engine.core.text.labels import version_name
from planner.engine.offers.schema import Piece, SidePurchase
from planner.engine.schema import Hba, Nic, Node, StorageArray
from planner.engine.schema.fields import Version

Group = Literal[
    "Servers",
    "Storage",
    "Switches",
    "Cables",
    "Licenses",
    "Also in the proposal",
    "Owned by the client (do not order)",
]
OWNED: Group = "Owned by the client (do not order)"
CERTIFIED, NOT_CERTIFIED = "Certified", "Not certified"
FILL_IN = f"Fill in each blank ({WRITE_IN}) with the value from the site before you order."


@dataclass(frozen=True, slots=True)
class Material:
    """One line of a bill of materials.

    ``quantity`` is None if the plan leaves it open. ``remark`` holds whole sentences, which above
    all say what is still open. ``devices`` names the nodes, arrays or switches that the line is
    for. ``piece`` is the item under which a proposal prices the line. It is None for adapters
    that are priced with their server, and for what a proposal does not sell, such as cables.
    ``brief`` is what a summary prints instead of the specification, if that is too long for it.
    """

    group: Group
    item: str
    quantity: int | None
    specification: str = ""
    remark: str = ""
    certification: str = ""
    devices: tuple[str, ...] = ()
    piece: Piece | None = None
    cluster: str = ""
    brief: str = ""
    speed_gbps: float | None = None  # of a cable
    supplies: SidePurchase | None = None  # the kind of a purchase that has no piece


def merge_identical(lines: Iterable[Material]) -> list[Material]:
    """Combine the lines that differ only in their quantity and devices."""
    groups: dict[Material, list[Material]] = {}
    for line in lines:
        # Identical lines have the same template. An open quantity (None) stays in the template, so
        # that such a line is never combined with one that has a quantity.
        template = replace(line, devices=())
        if line.quantity:
            template = replace(template, quantity=1)
        groups.setdefault(template, []).append(line)
    merged_lines = []
    for template, group in groups.items():
        total = None if template.quantity is None else sum(line.quantity or 0 for line in group)
        devices = dict.fromkeys(name for line in group for name in line.devices)
        merged_lines.append(replace(template, quantity=total, devices=tuple(devices)))
    return merged_lines


def has_blanks(lines: Iterable[Material]) -> bool:
    return any(WRITE_IN in line.specification for line in lines)


def in_group_order(lines: Iterable[Material]) -> tuple[Material, ...]:
    return tuple(sorted(lines, key=lambda line: get_args(Group).index(line.group)))


def join_details(*details: object) -> str:
    """Join the details that are set.

    The first argument is a name, such as a model, and keeps its case. If it is empty, the detail
    that starts the text instead is capitalized.
    """
    text = ", ".join(str(detail) for detail in details if detail)
    starts_with_name = details[0] or text.startswith("iSCSI")
    return text if starts_with_name else text[:1].upper() + text[1:]


def not_set(values: Mapping[str, object]) -> str:
    """Return a sentence that names the ``values`` that are empty, or "" if there are none."""
    names = [name for name, value in values.items() if not value]
    return f"Confirm the {and_list(names)} before you order." if names else ""


def certification_status(
    plan: Plan, part: Node | Nic | Hba | StorageArray, versions: Iterable[Version]
) -> str:
    """Return a part's status in the Windows Server Catalog for the ``versions`` that it runs.

    A certification is the result of looking up one version, and says nothing about the others.
    During a rolling upgrade, a result for any version in the cluster counts.
    """
    certification = part.certification
    if certification is None or certification.status in (None, "unknown"):
        return "Not checked"
    checked_version = certification.windows_server
    used_versions = set(plan.node_versions if plan.is_upgrading else versions)
    is_version_used = checked_version in used_versions
    if certification.status == "not_certified":
        return NOT_CERTIFIED if is_version_used or checked_version is None else "Not checked"
    if checked_version is None:
        return "Version not checked"
    if is_version_used and (len(used_versions) == 1 or plan.is_upgrading):
        return CERTIFIED if part.model else f"{CERTIFIED} (confirm the model)"
    return f"Certified only for {version_name(checked_version)}"
