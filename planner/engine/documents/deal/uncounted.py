"""Names what an order may also need, although its list does not count it."""

from collections.abc import Iterator

from planner.engine.analysis.connections.file_servers import needs_lan_connection
from planner.engine.analysis.connections.management_ports import management_ports
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.content.sold import Sold
from planner.engine.documents.deal import deal
from planner.engine.offers.pieces import pieces


def may_also_need(plan: Plan, sold: Sold | None = None) -> tuple[str, ...]:
    """Return the items. Support and CALs are left to a proposal, which sells or excludes them."""
    kinds = {line.supplies for line in deal(plan, sold)}.union(sold.replaced if sold else ())
    items = [*_uncounted_accessories(plan), *_uncounted_connections(plan)]
    if sold is None or sold.exclusions is None:
        items.append("Hardware support contracts")
        if "windows_cals" not in kinds:
            items.append("Client access licenses (CALs) and Software Assurance")
    other = "other " if "sql_server" in kinds else ""
    backup = "" if "backup_licenses" in kinds else ", backup"
    items.append(
        f"Licenses for {other}applications{backup} and monitoring, and for any guest OS other "
        "than Windows Server"
    )
    is_guess = is_assumed(plan, "directory", "domain_controllers_outside_cluster")
    has_controller = is_guess or plan.is_existing or "domain_controller" in kinds
    if plan.directory.controller_outside and not has_controller:
        items.append("One domain controller outside the cluster, if the client has none yet")
    if plan.quorum.witness.type == "cloud":
        items.append("An Azure subscription for the cloud witness")
    return tuple(items)


def _uncounted_accessories(plan: Plan) -> Iterator[str]:
    if any(node.owned for node in plan.nodes):
        yield "Remote console licenses for any BMCs that lack one"
    if any(piece.kind in ("server", "storage", "switch") for piece in pieces(plan)):
        yield "Rack rails and power cords"
    arrays = physical_arrays(plan)
    if any(array.replicates_to and array.replicated_by != "storage_replica" for array in arrays):
        yield "Cables for array replication, and a host for the mediator if the vendor requires one"
    if hosted_arrays(plan) and not any(node.drives for node in plan.nodes):
        yield "The drives that the storage software uses in the servers"


def _uncounted_connections(plan: Plan) -> Iterator[str]:
    yield "Transceivers, unless a line lists them"
    uncabled = [port for port in management_ports(plan) if not port.is_cabled]
    if uncabled:
        yield f"{pluralize(len(uncabled), 'port')} on the management network"
    if count := sum(port.kind != "BMC" for port in uncabled):  # The BMCs' cables have a line.
        yield f"{pluralize(count, 'cable')} for the management ports of switches and storage"
    off_lan = [array.name for array in plan.arrays_of("smb") if needs_lan_connection(plan, array)]
    if off_lan:
        yield f"Cables and switch ports to connect {and_list(off_lan)} to the LAN"
