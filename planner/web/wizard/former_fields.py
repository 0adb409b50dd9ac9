"""Translates the wizard's fields of earlier versions to the fields that replaced them.

The helpers change ``fields`` in place, and remove each former field that they translate. Any that
remain are shown to the user as left over.
"""

from collections.abc import Mapping

from planner.core.formatting import plain_text
from planner.core.known_hardware.tables import VENDOR_NAMES
from planner.core.plan import Plan
from planner.designer.questions.volumes import volume_rows
from planner.web.wizard.addresses import AddressesForm
from planner.web.wizard.networking import NetworkingForm
from planner.web.wizard.nodes import NodesForm
from planner.web.wizard.volume_table import in_tb, volume_cells

SERVER_COLUMNS = {
    "server": "product",
    "processor": "processor",
    "sockets": "sockets",
    "cores": "cores",
    "memory": "memory",
}
ADDRESS_FIELDS = ("subnet", "domain", "gateway", "vlan", "dns_servers")
LABELS = {
    "export": "Inventory file",
    "held": "Inventory file",
    "server": "Server model",
    "cores": "Cores per socket",
    "memory": "Memory (GiB)",
    "nodes_other": "Number of nodes",
    "layout": "Network layout",
    "nics": "Ports per node",
    "speed": "Speed (Gbit/s)",
    "nics_2": "Ports (NIC type 2)",
    "speed_2": "Gbit/s (NIC type 2)",
    "rdma_2": "RDMA (NIC type 2)",
    "nics_3": "Ports (NIC type 3)",
    "speed_3": "Gbit/s (NIC type 3)",
    "rdma_3": "RDMA (NIC type 3)",
}
ACRONYMS = ("dns", "hba", "nic", "rdma", "vlan", "vm")


def former_label(name: str) -> str:
    """Return the label of a field that no longer exists, or else its name in words."""
    words = " ".join(word.upper() if word in ACRONYMS else word for word in name.split("_"))
    return LABELS.get(name, words[:1].upper() + words[1:])


def translate_former_fields(sent: Mapping[str, str], plan: Plan) -> dict[str, str]:
    """Return the input with today's field names, wherever the meaning is certain."""
    fields = dict(sent)
    if "memory" in fields:
        _translate_servers(fields, NodesForm(plan, {}))
    if fields.keys() & {"nics", "nics_other", "speed"}:
        _translate_ports(fields, plan)
    if "subnet" in fields and "cluster_name" not in fields:
        _drop_suggested_addresses(fields, plan)
    if fields.get("app_version") == "1.4.0":
        _drop_untouched_volumes(fields, plan)
    return fields


def _drop_untouched_volumes(fields: dict[str, str], plan: Plan) -> None:
    """Drop the sizes that the page showed in decimal TB, which would now be read as TiB."""
    for key, volume in enumerate(volume_rows(plan), 1):
        for column, shown in volume_cells(volume, in_tb).items():
            name = f"volume_{key}_{column}"
            if fields.get(name) == plain_text(shown):
                del fields[name]


def _translate_servers(fields: dict[str, str], form: NodesForm) -> None:
    if fields.get("servers") == "sized":  # That choice hid the server fields.
        for name in SERVER_COLUMNS:
            fields.pop(name, None)
    elif fields.get("servers") == "known" and len(form.table.nodes_by_row) == 1:
        cells = {column: fields.pop(name, "") for name, column in SERVER_COLUMNS.items()}
        vendor = VENDOR_NAMES.get(fields.pop("processor_vendor", ""), "")
        cells["processor"] = cells["processor"] or vendor
        cells["count"] = _pop_number(fields, "nodes")
        fields.update({form.table.field(1, column): text for column, text in cells.items()})


def _translate_ports(fields: dict[str, str], plan: Plan) -> None:
    """Turn the former number and type of ports into rows of the card table.

    The former page had ``nics``, ``speed`` and ``rdma`` for the first type of port, and the
    suffixes ``_2`` and ``_3`` for further types. Only a single type can be applied to the cards.
    """
    for name in ("nics", "speed"):
        fields[name] = _pop_number(fields, name)
    for number in (2, 3):
        if not fields.get(f"nics_{number}"):
            fields.pop(f"rdma_{number}", None)
    form = NetworkingForm(plan, {"nics": fields["nics"]})  # adds a card for any further ports
    if not form.has_tables or fields.get("nics_2") or fields.get("nics_3"):
        return
    table = form.cards
    cards = form.answers.cards
    has_added_card = len(table.keys) > len(cards)
    has_same_port_count = fields["nics"] == str(sum(card.ports for card in cards))
    if has_added_card or has_same_port_count:  # A lower number stays, and is shown as left over.
        del fields["nics"]
    fields.update({name: form.data[name] for name in table.names})
    stored = {
        "speed": {plain_text(card.speed_gbps) for card in cards},
        "rdma": {str(card.rdma) for card in cards},
    }
    for column, values in stored.items():
        text = fields.pop(column, "")
        # Filling in a value that all cards already have would turn it from assumed into entered.
        if text and values != {text}:
            fields.update({table.field(key, column): text for key in table.keys})


def _drop_suggested_addresses(fields: dict[str, str], plan: Plan) -> None:
    """Drop the suggestions that the page had filled in, which would now count as confirmed."""
    suggestions = AddressesForm(plan, {}).suggestions(plan)
    for name in ADDRESS_FIELDS:
        if fields.get(name) in ("", suggestions.get(name)):
            fields.pop(name, None)


def _pop_number(fields: dict[str, str], name: str) -> str:
    """Remove a choice and its "Another number" field, and return the one that counts."""
    selected = fields.pop(name, "")
    return fields.pop(f"{name}_other", "") or selected
