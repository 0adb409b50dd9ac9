"""Marks the build workbook's rows that must wait, because they would change a kept host."""

from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.importers.build_workbook.layout import Cell, SheetLayout


def with_turn_column(plan: Plan, layout: SheetLayout, *device_headers: str) -> SheetLayout:
    """Add the column, given the columns whose cells start with the name of a device.

    Every plan gets it, because an import compares two revisions. An empty column is not written.
    """
    hosts_by_node = {node.name.casefold(): host.name for host, node in kept_hosts(plan)}
    columns = [layout.headers.index(header) for header in device_headers]

    def extend(row: tuple[Cell, ...]) -> tuple[Cell, ...]:
        devices = (str(row[column].value).casefold().partition(" ")[0] for column in columns)
        hosts = [hosts_by_node[name] for name in devices if name in hosts_by_node]
        return (*row, Cell(and_list(f"{host} is empty" for host in hosts) or None))

    return replace(
        layout,
        headers=(*layout.headers, "Not before"),
        rows=tuple(map(extend, layout.rows)),
        unlisted=tuple(map(extend, layout.unlisted)),
    )
