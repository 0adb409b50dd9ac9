"""The editable matrix of host network connections, with a row per node and a column per network.

Each cell holds the adapter and the IP address.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from django.http import QueryDict

from planner.engine.core.paths import Position, path
from planner.engine.core.plan import Plan
from planner.engine.core.text.typed_addresses import read_address
from planner.engine.schema import Interface, Node
from planner.web.parts.forms.fields import UnknownNameError, read_name, sentence
from planner.web.parts.forms.part_form import posted_name, row_count
from planner.web.parts.grid.matrix_paste import paste_into_matrix
from planner.web.parts.grid.new_names import CreateOffer, create_offers
from planner.web.parts.grid.page_table import PageError, PageTable

NAME = "meets"  # prefix of the input names, such as ``meets-<row>-<column>-address``
SHARED = ("virtual_switches", "teams")  # adapter types that exist on every node
_ADAPTERS = (*SHARED, "own_nics")
MAX_COLUMNS = 200


@dataclass(slots=True)
class MatrixCell:
    """A node's connection to one network in the matrix.

    If the node has more than one adapter on the network, ``several`` holds their number and the
    cell is read-only.
    """

    name: str
    node: str
    network: str
    via: str = ""
    address: str = ""
    several: int = 0
    errors: dict[str, str] = field(default_factory=dict)
    cleaned: Interface | None = None  # the entered connection, once it has been validated
    original: Interface | None = None  # the saved connection
    assumed: set[str] = field(default_factory=set)  # "via", "address" or both
    offers: list[CreateOffer] = field(default_factory=list)
    free_address: str = ""  # suggested if the node has no address

    @property
    def subject(self) -> str:
        return path("nodes", self.node, "interfaces", self.network)

    @property
    def blank(self) -> bool:
        """Return whether the cell is empty, meaning the node is not connected to the network."""
        return not self.via.strip() and not self.address.strip()

    @property
    def lines(self) -> bool:
        """Return whether the adapter name has line breaks, which a single-line input would drop."""
        return "\n" in self.via

    @property
    def id(self) -> str:
        """Return the HTML ID of the cell's adapter input."""
        return f"id_{self.name}-via"


class NetworkMatrix(PageTable):
    """The editable table that connects the nodes on the page to each network.

    ``apply_to()`` writes the connections back to the plan.
    """

    def __init__(
        self,
        data: QueryDict | None,
        *,
        plan: Plan,
        rows: Sequence[int] | None,
        pending_names: Mapping[str, Sequence[str]],
    ) -> None:
        super().__init__()
        self.plan = plan
        self.pending_names = {
            kind: pending_names.get(kind, ()) for kind in ("nics", "own_nics", *SHARED)
        }
        if data is not None and f"paste-{NAME}" in data:
            self.only_redisplays = True
            data, self.remarks = paste_into_matrix(data)
        self.networks = self._read_network_names(data)
        nodes = {node.name: node for node in plan.nodes}
        if data is None:
            node_names = [name for index, name in enumerate(nodes) if rows is None or index in rows]
        else:
            node_names = self._read_node_names(data)
        self.rows: list[tuple[Node, list[MatrixCell]]] = []
        for index, name in enumerate(node_names):
            is_repeated = name in node_names[:index]
            if name not in nodes or is_repeated:
                continue
            cells = [
                self._cell(data, nodes[name], network, f"{NAME}-{index}-{column}")
                for column, network in enumerate(self.networks)
            ]
            self.rows.append((nodes[name], cells))

    def _read_network_names(self, data: QueryDict | None) -> list[str]:
        """Return the networks of the posted columns, or the plan's if one of them is unknown."""
        plan_names = [network.name for network in self.plan.networks]
        if data is None:
            return plan_names
        count = row_count(data, f"{NAME}-networks", MAX_COLUMNS)
        posted_names = [posted_name(data, f"{NAME}-network-{index}") for index in range(count)]
        return posted_names if set(posted_names) <= set(plan_names) else plan_names

    def _read_node_names(self, data: QueryDict) -> list[str]:
        count = row_count(data, NAME, len(self.plan.nodes) + 64)
        return [posted_name(data, f"{NAME}-{index}-was") for index in range(count)]

    def _cell(self, data: QueryDict | None, node: Node, network: str, name: str) -> MatrixCell:
        interfaces = [
            interface
            for interface in node.interfaces
            if interface.network.casefold() == network.casefold()
        ]
        cell = MatrixCell(name, node.name, network, original=interfaces[0] if interfaces else None)
        if len(interfaces) > 1:
            cell.several = len(interfaces)
        elif data is not None:
            cell.via = posted_name(data, f"{name}-via")
            cell.address = data.get(f"{name}-address", "")
        elif interfaces:
            cell.via, cell.address = interfaces[0].via, interfaces[0].address or ""
        return cell

    def __iter__(self) -> Iterator[tuple[Node, list[MatrixCell]]]:
        return iter(self.rows)

    @cached_property
    def adapters(self) -> list[str]:
        """Return the adapter names that the browser suggests in the adapter inputs."""
        adapter_names = [nic.name for node, _ in self.rows for nic in node.nics]
        adapter_names += self._shared_adapters
        for names in self.pending_names.values():
            adapter_names += names
        return list(dict.fromkeys(adapter_names))

    @property
    def _shared_adapters(self) -> list[str]:
        plan = self.plan
        return [*(team.name for team in plan.teams), *(vs.name for vs in plan.virtual_switches)]

    def is_valid(self) -> bool:
        """Parse every cell, attach any errors to it, and return whether all cells are valid."""
        shared = list(self._shared_adapters)
        shared += [name for names in self.pending_names.values() for name in names]
        is_valid = True
        for node, cells in self.rows:
            read_adapter = read_name([*(nic.name for nic in node.nics), *shared])
            for cell in cells:
                if not cell.several and not cell.blank:
                    _parse_cell(self.plan, cell, read_adapter)
                    is_valid = is_valid and not cell.errors
        return is_valid

    def apply_to(self, plan: Plan) -> Plan:
        """Return the plan with the entered connections. Call ``is_valid()`` first."""
        by_node = {node.name: cells for node, cells in self.rows}
        nodes = tuple(
            _apply_cells_to_node(node, by_node[node.name]) if node.name in by_node else node
            for node in plan.nodes
        )
        return replace(plan, nodes=nodes)

    def attach_error(self, plan: Plan, place: Position, message: str) -> bool:
        """Add an error to the matrix cell for the host interface at the plan path ``place``.

        Return whether the page has an editable cell for that interface.
        """
        match place:
            case ["nodes", int(node_index), "interfaces", int(interface_index), *_]:
                node = plan.nodes[node_index]
                network = node.interfaces[interface_index].network
            case _:
                return False
        key = "address" if place[-1] == "address" else "via"
        for _, cells in self.rows:
            for cell in cells:
                if cell.node == node.name and cell.network == network and not cell.several:
                    cell.errors.setdefault(key, sentence(message))
                    return True
        return False

    @property
    def errors(self) -> Iterator[PageError]:
        for node, cells in self.rows:
            for cell in cells:
                for key, message in cell.errors.items():
                    place = f"{node.name}, {cell.network}"
                    yield PageError(f"id_{cell.name}-{key}", f"{place}: {message}")

    @property
    def create_offers(self) -> Iterator[CreateOffer]:
        """Yield a ``CreateOffer`` button for each entered adapter that is not in the plan."""
        for _, cells in self.rows:
            for cell in cells:
                yield from cell.offers

    def anchor(self, subject: str, missing: str | None) -> str | None:
        cell = self.anchors.get(subject.casefold())
        if cell is None:
            return None
        return f"id_{cell.name}-address" if missing == "address" else cell.id

    @cached_property
    def anchors(self) -> dict[str, MatrixCell]:
        """Map each cell's casefolded plan path, like ``nodes/hv01/interfaces/lan``, to the cell."""
        return {
            path("nodes", node.name, "interfaces", cell.network).casefold(): cell
            for node, cells in self.rows
            for cell in cells
        }


def _parse_cell(plan: Plan, cell: MatrixCell, read_adapter: Callable[[str], str]) -> None:
    cell.errors.clear()
    cell.offers = []
    adapter = ""
    address = None
    if cell.original is not None and cell.via == cell.original.via:
        adapter = cell.original.via
    else:
        try:
            adapter = read_adapter(cell.via.strip())
        except UnknownNameError as error:
            cell.offers = create_offers(plan, error.name, _ADAPTERS)
            text = f"adapter {error}" if error.name else "adapter is required"
            cell.errors["via"] = sentence(text)
    if cell.address.strip():
        try:
            address = read_address(cell.address.strip())
        except ValueError as error:
            cell.errors["address"] = sentence(f"address {error}")
    if not cell.errors:
        cell.cleaned = Interface(network=cell.network, via=adapter, address=address)


def _apply_cells_to_node(node: Node, cells: list[MatrixCell]) -> Node:
    """Update a node's interfaces in their order, drop the emptied ones and append the new ones."""
    remaining_cells = {cell.network.casefold(): cell for cell in cells if not cell.several}
    interfaces = []
    for interface in node.interfaces:
        cell = remaining_cells.pop(interface.network.casefold(), None)
        if cell is None:
            interfaces.append(interface)
        elif cell.cleaned is not None:
            interfaces.append(
                replace(interface, via=cell.cleaned.via, address=cell.cleaned.address)
            )
    interfaces += [cell.cleaned for cell in remaining_cells.values() if cell.cleaned is not None]
    return replace(node, interfaces=tuple(interfaces))
