"""The wizard's Addresses step: the names, each network's VLAN and subnet, and the domain."""

from collections.abc import Iterable, Iterator
from typing import Any

from crispy_forms.layout import Layout

from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.quantities import VLAN
from planner.engine.designer.questions.addresses import (
    Numbering,
    dns_servers,
    name_key,
    numberings,
    shortened,
)
from planner.engine.designer.questions.answers import QUESTIONS, Answers
from planner.engine.designer.questions.identity import domain_controllers
from planner.engine.designer.questions.name_texts import (
    complete_names,
    distinguished_name,
    split_names,
)
from planner.engine.designer.stages.networks import lan_of
from planner.engine.schema import Network
from planner.web.design.networking.address_table import address_table
from planner.web.design.wizard.fields import (
    UNTAGGED,
    AmountField,
    Choice,
    Option,
    TextField,
    read_dns_servers,
    read_full_domain,
    read_interface,
    read_vlans,
    strict_reader,
)
from planner.web.design.wizard.layout import (
    Include,
    Live,
    MoreOptions,
    choice,
    side_by_side,
    stacked,
)
from planner.web.design.wizard.row_table import Column, Row, Values, cell_field
from planner.web.design.wizard.step_form import StepForm

CONTROLLERS = (
    Option("outside", "At least one outside the cluster"),
    Option("inside", "Only in its VMs"),
    Option("none", "No domain"),
)
COLUMNS = (
    Column("vlan", AmountField("VLAN", VLAN), "xs"),
    Column("subnet", TextField("Subnet", read=read_interface)),
    Column("first_address", TextField("First node"), "m"),
    Column("gateway", TextField("Gateway"), "m"),
)
LAN_ANSWERS = ("vlan", "subnet", "gateway")  # In the LAN's row, each of these is a separate answer.
MAX_NAMES_LENGTH = 4096
MAX_NEW_NETWORKS = 64


class AddressesForm(StepForm):
    """Asks for the names and the domain, and shows a table with a row for each network.

    Most fields have the name of the answer that they hold. The table's cells together make up the
    answer ``networks``, except for the ``LAN_ANSWERS``.
    """

    board_template = "design/networking/_addresses.html"
    columns = COLUMNS
    implied_gateway = ""  # ``clean`` sets this if the LAN's subnet was typed as 10.1.2.254/24.

    def questions(self) -> None:
        answers = self.answers
        self.ask("cluster_name", TextField("Cluster name"), answers.cluster_name)
        names = TextField(
            "Node names",
            _node_names_hint(self.plan),
            read=split_names,
            max_length=MAX_NAMES_LENGTH,
        )
        self.ask("node_names", names, ", ".join(answers.node_names))
        self._ask_for_networks()
        domain = TextField("Active Directory domain", read=read_full_domain)
        self.ask("domain", domain, None if "domain" in answers.defaults else answers.domain)
        dns = TextField("DNS servers", "Separate the addresses with commas.", read=read_dns_servers)
        self.ask("dns_servers", dns, ", ".join(answers.dns_servers))
        controllers = Choice("Domain controllers", CONTROLLERS)
        location = domain_controllers(self.plan)
        self.ask_to_choose("domain_controllers", controllers, location, "domain_controllers")
        vlans = TextField(
            "VLAN for VMs", "If you list several, the first is the default.", read=read_vlans
        )
        vlan_texts = map(_vlan_text, (answers.vm_vlan, *answers.more_vm_vlans))
        self.ask("vm_vlan", vlans, ", ".join(filter(None, vlan_texts)))
        self.ask(
            "organizational_unit",
            TextField("Organizational unit", "Example: corp.contoso.com/Servers"),
            answers.organizational_unit,
        )

    def _ask_for_networks(self) -> None:
        answers = self.answers
        lan = lan_of(self.plan) or Network(name="LAN")
        entered_values: dict[str, dict[str, Any]] = {lan.name: {}}  # The LAN comes first.
        for name, vlan, subnet, first_address in answers.networks:
            entered_values[name] = {
                "vlan": _vlan_text(vlan),
                "subnet": subnet,
                "first_address": first_address,
            }
        entered_values[lan.name] |= {
            "vlan": answers.vlan or None,
            "subnet": None if "subnet" in answers.defaults else answers.subnet,
            "gateway": answers.gateway and shortened(answers.gateway, lan.subnet),
        }
        self.cells: dict[str, dict[str, str]] = {}  # the field names, by network and column
        for network, values in entered_values.items():
            self._ask_for_network(network, values, is_lan=network == lan.name)
        # On the page with all steps, other answers can add networks that the stored plan lacks. The
        # page sends their names back in ``new_networks``, so that their rows can be read.
        self.unsaved: list[str] = []
        self._ask_for_unsaved(self.sent.get("new_networks", "").splitlines()[:MAX_NEW_NETWORKS])

    def _ask_for_network(self, network: str, values: Values, *, is_lan: bool = False) -> None:
        for column in COLUMNS:
            if column.name not in values:
                continue
            name = f"network_{name_key(network)}_{column.name}"
            if is_lan and column.name in LAN_ANSWERS:
                name = column.name
            elif name in self.fields:  # Two networks differ only in their punctuation.
                name = f"{name}_{len(self.fields)}"
            self.cells.setdefault(network, {})[column.name] = name
            self.ask(name, cell_field(network, column), values[column.name])

    def _ask_for_unsaved(self, networks: Iterable[str]) -> None:
        """Add empty rows for the networks that other answers on the page have added."""
        for network in networks:
            if network in self.cells:
                continue
            self.unsaved.append(network)
            self._ask_for_network(network, dict.fromkeys(("vlan", "subnet", "first_address")))

    def layout(self) -> Layout:
        cells = (name for row in self.cells.values() for name in row.values())
        return stacked(
            side_by_side("cluster_name", "node_names"),
            Live("networks", Include("design/networking/_networks.html", *cells)),
            side_by_side("domain", "dns_servers"),
            choice("domain_controllers"),
            MoreOptions(
                side_by_side("vm_vlan", "organizational_unit"),
                is_answered=bool(self.answers.vm_vlan),
            ),
        )

    def field_for_part(self, answer: str, part: tuple[Any, str]) -> str | None:
        if answer != "networks":
            return None
        network, column = part
        return self.cells.get(network, {}).get(column)

    def clean(self) -> dict[str, Any]:
        super().clean()
        for cells in self.cells.values():
            if self.value(cells["subnet"]):
                self._split_subnet(cells)
        return self.cleaned_data

    def _split_subnet(self, cells: dict[str, str]) -> None:
        """Keep the address in an entry such as 10.1.2.254/24 as the gateway, or ask what it is."""
        name = cells["subnet"]
        address = self.value(name).ip
        subnet = self.value(name).network
        self.cleaned_data[name] = str(subnet)
        if address == subnet.network_address or self._row_has_address(cells, str(address)):
            return
        asks_for_gateway = "gateway" in cells
        is_first_or_last_host = address in (subnet[1], subnet[-2])
        if asks_for_gateway and is_first_or_last_host and not self.text("gateway"):
            self.implied_gateway = str(address)
        else:
            role = "the gateway or the first node" if asks_for_gateway else "the first node"
            message = (
                f"{address} is an address in {subnet}. Enter it as {role}, or enter only the subnet"
            )
            self.add_error(name, message)

    def _row_has_address(self, cells: dict[str, str], address: str) -> bool:
        """Return whether another cell has this address, in full or shortened as in ".254"."""
        for column in ("gateway", "first_address"):
            if column in cells:
                octets = self.text(cells[column]).lstrip(".")
                if address == octets or address.endswith(f".{octets}"):
                    return True
        return False

    def change(self, answers: Answers) -> Answers:
        for name in self.changed_names:
            if name not in QUESTIONS:
                continue
            value = self.value(name)
            if name == "vm_vlan":
                first, *others = value or (None,)
                answers = answers.given(vm_vlan=first, more_vm_vlans=tuple(others))
            elif value is None:
                answers = answers.with_defaults(name)
            else:
                answers = answers.given(**{name: value})
        answers = self._with_complete_names(answers)
        if self.implied_gateway:
            answers = answers.given(gateway=self.implied_gateway)

        changed_networks = []
        for old in (*answers.networks, *map(Numbering, self.unsaved)):
            new = old._replace(**self._changed_cells(old.name))
            if new != old:
                changed_networks.append(new)
        return answers.given(networks=tuple(changed_networks)) if changed_networks else answers

    def _with_complete_names(self, answers: Answers) -> Answers:
        domain = answers.domain if answers.is_entered("domain") else None
        if self.is_changed("node_names"):
            with strict_reader("node_names") as reader:
                completed = complete_names(answers.node_names, answers.nodes, domain, reader)
            answers = answers.given(**completed)
            domain = completed.get("domain", domain)
        if self.is_changed("organizational_unit") and answers.organizational_unit:
            with strict_reader("organizational_unit") as reader:
                unit = distinguished_name(answers.organizational_unit, domain, reader)
            answers = answers.given(organizational_unit=unit)
        return answers

    def _changed_cells(self, network: str) -> dict[str, Any]:
        return {
            column: self.value(name)
            for column, name in self.cells[network].items()
            if self.is_changed(name) and name not in LAN_ANSWERS
        }

    def suggestions(self, result: Plan) -> Values:
        names = [node.name for node in result.nodes]
        return {
            "cluster_name": result.cluster.name,
            "node_names": ", ".join(names),
            "domain": result.directory.domain,
            "dns_servers": ", ".join(dns_servers(result)),
            "vm_vlan": "Same as the LAN",
            "organizational_unit": result.cluster.organizational_unit,
            **dict(self._suggested_cells(result)),
        }

    def _suggested_cells(self, result: Plan) -> Iterator[tuple[str, str | None]]:
        for network in result.networks:
            connections = result.connections_by_network[network.name.casefold()]
            first_address = connections[0].interface.address if connections else None
            values = {
                "vlan": _vlan_text(network.vlan),
                "subnet": network.subnet,
                "first_address": first_address and shortened(first_address, network.subnet),
                "gateway": network.gateway and shortened(network.gateway, network.subnet),
            }
            for column, name in self.cells.get(network.name, {}).items():
                yield name, values[column]

    def show_result(self, result: Plan) -> None:
        """Show the networks that result from the page's answers, and any row with input."""
        self._ask_for_unsaved(numbering.name for numbering in numberings(result))
        self.bind_added_fields()
        super().show_result(result)
        self.addresses = address_table(result)
        self.rows = []
        for network, cells in self.cells.items():
            is_lan = "gateway" in cells
            is_in_result = network.casefold() in result.network_by_name
            if is_lan or is_in_result or self.is_changed(*cells.values()):
                fields = {column: self[name] for column, name in cells.items()}
                self.rows.append(
                    Row(network, [(column, fields.get(column.name)) for column in COLUMNS])
                )


def _vlan_text(vlan: int | None) -> str | None:
    return None if vlan is None else str(vlan or UNTAGGED)


def _node_names_hint(plan: Plan) -> str:
    hint = "Enter the first name, or list them all."
    if plan.is_existing or plan.is_change:
        hint = "List them all. Commands have a blank for any existing node that you leave out."
    rooms = rooms_of(plan)
    if not (rooms and plan.nodes):
        return hint
    positions = [str(number) for number, node in enumerate(plan.nodes, 1) if node.site == rooms[0]]
    noun = "name" if len(positions) == 1 else "names"
    return f"{hint} {rooms[0]} gets {noun} {and_list(positions)}."
