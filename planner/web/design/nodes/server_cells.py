"""The cells that describe a server on the Nodes step, and the texts that they accept."""

from typing import Any

from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.hardware.known_hardware.tables import VENDOR_NAMES
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import plain_text
from planner.engine.core.text.processor_counts import processor_count
from planner.engine.designer.questions.descriptions import is_model_name
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.server_texts import DETAILS, parse_server
from planner.engine.designer.questions.servers import Server
from planner.engine.schema import Node
from planner.web.design.wizard.fields import AmountField, TextField, strict_reader
from planner.web.design.wizard.row_table import Column, Values

IS_CONFIRMED = {"yes": True, "no": False, "open": None}
FEATURES = {
    "x64": "64-bit processors",
    "hardware_virtualization": "Hardware virtualization",
    "dep": "Data Execution Prevention (DEP)",
}
SIZES = {"sockets": "sockets", "cores": "cores_per_socket", "memory": "memory_gib"}
COLUMNS = (
    Column("count", AmountField("Quantity", quantities.NODES), "xs"),
    Column("product", TextField("Model (optional)", suggests="servers"), plain_label="Model"),
    Column("processor", TextField("Processor", placeholder="Intel or AMD", suggests="processors")),
    Column("sockets", AmountField("Sockets", quantities.SOCKETS), "xs"),
    Column("cores", AmountField("Cores per socket", quantities.CORES), "xs"),
    Column("memory", AmountField("Memory (GiB)", quantities.NODE_MEMORY), "xs"),
)


def server_cells(server: Server) -> Values:
    """Return a server's row. The processor's vendor is added unless its model reveals it."""
    processor = server.processor or ""
    vendor = VENDOR_NAMES.get(server.processor_vendor or "")
    if vendor and not processor_vendor(server.processor):
        processor = f"{vendor} {processor}"
    node = Node(name="", vendor=server.server_vendor, model=server.server_model)
    sizes = {column: getattr(server, name) for column, name in SIZES.items()}
    return {"product": model_name(node), "processor": processor.strip(), **sizes}


def split_description(column: str, cells: Values) -> dict[str, Any]:
    """Spread the text in one cell over its row, or raise ``AnswersError`` if that loses any."""
    text = str(cells[column])
    if is_model_name(text) and not DETAILS.search(text) and not processor_count(text):
        return {}
    with strict_reader("server") as reader:
        values = parse_server(text, reader, is_processor=column == "processor")
    described = {name: value for name, value in server_cells(Server(**values)).items() if value}
    for other in COLUMNS:
        typed = cells[other.name]
        if other.name != column and typed and described.get(other.name, typed) != typed:
            message = (
                f"This text gives {plain_text(described[other.name])} for “{other.field.label}”, "
                f"but that field has {plain_text(typed)}. Correct or clear one of them."
            )
            raise AnswersError("server", message)
    return {
        column: None,
        **described,
        **{name: values[name] for name in FEATURES if name in values},
    }


def read_processor(text: str | None, old_server: Server) -> tuple[str | None, str | None]:
    """Return the vendor and the model for the text in a Processor cell."""
    if text is None or text.lower() in VENDOR_NAMES:
        return processor_vendor(text), None
    if not old_server.processor_vendor:
        return None, text  # The designer assumes the vendor from the model.
    return processor_vendor(text) or old_server.processor_vendor, text
