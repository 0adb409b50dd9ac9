"""The key of the drawing, which explains only what the drawing contains."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from planner.engine.diagrams.cluster.labels import NOTE, fit
from planner.engine.diagrams.cluster.model import Cluster, Role, ports_of
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.shapes import Group, Path, Rect, Shape, short, walk
from planner.engine.diagrams.cluster.stores import PROTOCOLS
from planner.engine.diagrams.cluster.symbols import mark

SYMBOL_WIDTH, SYMBOL_HEIGHT = 20, 20
VM_TEXTS = {
    "running": "Keeps running",
    "restarted": "Restarted here",
    "moved": "Live migrated here",
    "cut-off": "Runs without its network",
    "down": "Stays down",
    "gone": "Ran here before",
}
MARK_TEXTS = {"certified": "Certified", "unknown": "Not checked", "not-certified": "Not certified"}
TRAFFIC = {
    **PROTOCOLS,
    "management": "LAN",
    "vm": "LAN",
    "cluster": "heartbeat",
    "live_migration": "live migration",
    "backup": "backup",
    "replica": "replication",
}
PLAIN_ROLES: dict[Role, str] = {
    "lan": "Network",
    "cluster": "Traffic between the servers",
    "storage": "Storage traffic",
    "spare": "Spare port",
}


class KeyEntry(NamedTuple):
    """A text, and the style of the shapes that it explains."""

    style: str
    text: str


def key_entries(
    cluster: Cluster, shapes: Sequence[Shape], options: DrawingOptions
) -> tuple[KeyEntry, ...]:
    """Return the entries for the VMs, the cables and the marks that are among the ``shapes``."""
    styles = {shape.style for shape in walk(shapes) if isinstance(shape, Rect | Path | Group)}
    shows_failure = bool(options.failure and (options.failure.parts or options.failure.gone))

    texts = {f"d-vm is-{state}": text for state, text in VM_TEXTS.items()}
    if options.drain:
        texts["d-vm is-down"] = "Shut down"
    if not shows_failure:
        texts["d-vm is-running"] = _vm_text(cluster, options, is_plural="is-many" in styles)
    if cluster.is_placed and any(server.usable_gib for server in cluster.servers):
        texts["d-cell"] = "Free memory"
    texts["d-bay is-cache"] = "Cache drive"
    entries = [KeyEntry(style, text) for style, text in texts.items() if style in styles]

    if not options.upto:
        if not shows_failure:
            entries += _role_entries(cluster, options)
        entries += _cable_state_entries(cluster)

    marks = [KeyEntry(f"d-mark is-{status}", text) for status, text in MARK_TEXTS.items()]
    entries += [entry for entry in marks if entry.style in styles]
    return tuple(entries)


def _vm_text(cluster: Cluster, options: DrawingOptions, *, is_plural: bool) -> str:
    noun = "Virtual machine" if options.anonymous else "VM"
    text = f"{noun}{'s' if is_plural else ''}, sized by memory"
    notes = []
    if cluster.is_existing:
        notes.append("example placement")
    if any(server.vm_total is not None for server in cluster.servers):
        notes.append(f"one {options.node_noun} shown per stack")
    return f"{text} ({', '.join(notes)})" if notes else text


def _role_entries(cluster: Cluster, options: DrawingOptions) -> Iterator[KeyEntry]:
    """Yield an entry for the color of each role that a port or a cable has."""
    ports = ports_of(cluster.servers, cluster.stores)
    for role in PLAIN_ROLES:
        role_ports = [port for port in ports if port.role == role]
        if role_ports or any(cable.role == role for cable in cluster.cables):
            traffic = {kind for port in role_ports for kind in port.traffic}
            style = "d-port is-spare" if role == "spare" else f"d-cable is-{role}"
            yield KeyEntry(style, _role_text(role, traffic, options))


def _role_text(role: Role, traffic: set[str], options: DrawingOptions) -> str:
    """Name the kinds of traffic on a role's ports, or describe the role in plain words."""
    if options.anonymous:
        is_converged = role == "storage" and bool(traffic & {"management", "vm"})
        return "Network and storage traffic" if is_converged else PLAIN_ROLES[role]
    kinds = [kind for kind in TRAFFIC if kind in traffic]
    if not kinds:
        return "LAN" if role == "lan" else PLAIN_ROLES[role]
    text = ", ".join(dict.fromkeys(TRAFFIC[kind] for kind in kinds))
    if kinds[0] in PROTOCOLS:  # a name such as iSCSI keeps its spelling
        return text
    return text[0].upper() + text[1:]


def _cable_state_entries(cluster: Cluster) -> Iterator[KeyEntry]:
    if any(cable.down for cable in cluster.cables):
        yield KeyEntry("d-cable is-down", "Link down")
    if any(cable.b is None and not cable.down for cable in cluster.cables):
        yield KeyEntry("d-cable is-spare is-open", "Other end not shown")


def key_symbol(entry: KeyEntry, x: float, middle: float) -> list[Shape]:
    """Return a sample of what an entry explains, starting at ``x``."""
    kind, _, state = entry.style.partition(" is-")
    if kind == "d-cable":
        return [Path(f"M{short(x)} {short(middle)}h{SYMBOL_WIDTH}", entry.style)]
    if kind == "d-mark":
        return mark(x + SYMBOL_WIDTH / 2, middle, state)
    if kind == "d-cell":
        return [Rect(x + 4.5, middle - 4, 12, 8, entry.style)]
    tile = Rect(x + 3, middle - 5.5, 15, 11, entry.style, 2.5)
    if state == "down":
        return [tile, Path(f"M{short(x + 8)} {short(middle - 2.5)}l5 5m0-5l-5 5", "d-cross")]
    return [tile]


def key_shapes(entries: Sequence[KeyEntry], top: float, width: float) -> tuple[list[Shape], float]:
    """Return the key in centered lines below ``top``, and the height that it takes."""
    gap = 14
    indent = SYMBOL_WIDTH + 6
    lines: list[list[KeyEntry]] = []
    labels = {entry: fit(entry.text, NOTE, width - 20 - indent) for entry in entries}

    def line_width(line: Sequence[KeyEntry]) -> float:
        return sum(indent + labels[entry].width + gap for entry in line) - gap

    for entry in entries:
        if not lines or line_width([*lines[-1], entry]) > width - 20:
            lines.append([])
        lines[-1].append(entry)
    shapes: list[Shape] = []
    y = top
    for line in lines:
        x = (width - line_width(line)) / 2
        height = max(SYMBOL_HEIGHT, *(labels[entry].height for entry in line))
        for entry in line:
            shapes += key_symbol(entry, x, y + height / 2)
            shapes += labels[entry].at(x + indent, y + height / 2)
            x += line_width([entry]) + gap
        y += height
    return shapes, y - top
