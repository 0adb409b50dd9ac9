"""What a project's proposal changes in a plan's own list of purchases. It has no prices."""

from typing import Any, NamedTuple

from planner.engine.offers.materials import Group
from planner.engine.offers.schema import SidePurchase


class SoldLine(NamedTuple):
    group: Group
    item: str
    quantity: int | None
    specification: str = ""
    remark: str = ""
    kind: SidePurchase | None = None


class Sold(NamedTuple):
    """The ``lines`` join the list, and the plan's lines of the ``replaced`` kinds leave it.

    ``remarks`` pairs a kind with a sentence for its lines. ``exclusions`` are the purchases that
    the price leaves out, or None if the project has no proposal.
    """

    lines: tuple[SoldLine, ...] = ()
    replaced: tuple[SidePurchase, ...] = ()
    remarks: tuple[tuple[SidePurchase, str], ...] = ()
    exclusions: tuple[str, ...] | None = None


def read_sold(data: Any) -> Sold | None:
    """Return a ``Sold`` from its JSON, or from itself."""
    if data is None:
        return None
    lines, replaced, remarks, exclusions = data
    return Sold(
        tuple(SoldLine(*line) for line in lines),
        tuple(replaced),
        tuple((kind, remark) for kind, remark in remarks),
        None if exclusions is None else tuple(exclusions),
    )
