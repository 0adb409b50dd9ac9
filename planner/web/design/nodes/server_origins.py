"""The Nodes step of a planned change, on which each row of servers is either kept or new."""

from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import differs
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.device_origins import with_origins_recorded
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.servers import Server
from planner.engine.schema import Node
from planner.web.design.wizard.fields import Choice
from planner.web.design.wizard.origins import KEPT, NEW, ORIGINS, with_origin
from planner.web.design.wizard.row_table import Column, RowTable

ORIGIN = Column("origin", Choice("These servers are", ORIGINS), "m", NEW, "Hardware")
MODELS = ("product", "processor")


def row_origin(table: RowTable, key: int) -> str:
    return str(table.values(key).get("origin") or table.stored.get(key, {}).get("origin", NEW))


def with_row_origins(plan: Plan, table: RowTable, row_keys: list[int]) -> Plan:
    """Give each node the origin of its row. Kept rows get new servers once Today has no more."""
    for origin in (NEW, KEPT):
        nodes = [
            node
            for key, node in zip(row_keys, plan.nodes, strict=True)
            if row_origin(table, key) == origin
        ]
        plan = with_origin(plan, nodes, origin)
    return with_origins_recorded(plan, [Node])


def keeps_all_again(table: RowTable, key: int) -> bool:
    """Return whether the only row goes back to Kept, with the quantity of the new servers."""
    changed_columns = table.changed_columns(key)
    is_kept_again = "origin" in changed_columns and row_origin(table, key) == KEPT
    return len(table.keys) == 1 and is_kept_again and "count" not in changed_columns


def columns_to_carry_over(table: RowTable, key: int) -> list[str]:
    """Return the cells that apply to a row's exchanged servers. Empty ones leave them as they are.

    What was to be ordered never describes a server that is kept instead.
    """
    columns = []
    for column, value in table.values(key).items():
        was_ordered = column not in table.changed_columns(key)
        if value and not (was_ordered and row_origin(table, key) == KEPT):
            columns.append(column)
    return columns


def check_kept_server(plan: Plan, table: RowTable, key: int, node: Node, server: Server) -> None:
    """Raise ``AnswersError`` if a node of a kept row cannot be the ``server`` that was entered."""
    if plan.baseline is None or row_origin(table, key) != KEPT:
        return
    changed_columns = table.changed_columns(key)
    old = existing_device(plan, node)
    if old is None:
        if "origin" in changed_columns:
            message = "The cluster has no more servers to keep. Select New, or lower the quantity."
            raise AnswersError("origin", message, (key, "origin"))
        if not set(MODELS).isdisjoint(changed_columns):
            message = (
                "The cluster has fewer servers to keep. Lower the quantity, and select “Add a "
                "different server” for the new model."
            )
            raise AnswersError("origin", message, (key, "count"))
        return
    vendor = server.processor_vendor or processor_vendor(server.processor)
    if "processor" in changed_columns and differs(old.processor.vendor, vendor):
        message = "A kept server cannot change its processor vendor. Select New, or correct Today."
        raise AnswersError("origin", message, (key, "processor"))
