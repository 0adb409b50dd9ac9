"""The models of a plan's servers, cards and arrays, each with its certification status."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from planner.engine.core.grouping import common
from planner.engine.core.hardware.hardware_kinds import entered_card, hardware_kinds
from planner.engine.core.hardware.like_parts import LikeParts
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import TIMES, choice, gbps
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.schema import Hba, Nic, Node, StorageArray

MAX_NAMES = 3  # in a label
KINDS = {Node: "server", Nic: "nic", Hba: "hba", StorageArray: "array"}


@dataclass(frozen=True, slots=True)
class HardwareModel:
    """A hardware model in a plan. ``number`` is its position among the models of its kind."""

    devices: LikeParts
    number: int
    label: str

    @property
    def key(self) -> str:
        """Return the start of the names of the model's fields."""
        return f"{KINDS[self.devices.kind]}_{self.number}"

    @property
    def status(self) -> str | None:
        """Return the status for the version that the parts run, or None if it varies."""
        return common(map(self._status, self.devices.parts.values()))

    @property
    def is_unchecked(self) -> bool:
        """Return whether any of the parts has yet to be looked up."""
        return "unknown" in map(self._status, self.devices.parts.values())

    def _status(self, part: Any) -> str:
        certification = part.certification
        if certification is None:
            return "unknown"
        if certification.windows_server not in (None, self.devices.version):
            return "unknown"
        if certification.status == "certified" and certification.windows_server is None:
            return "unknown"
        return certification.status or "unknown"

    @property
    def quantity(self) -> str:
        count = len(self.devices.parts)
        if self.devices.kind not in (Nic, Hba):
            return f"{TIMES} {count}"
        total = "one port" if count == 1 else f"{in_words(count, 'port')} in total"
        ports_by_card: Counter[tuple[str, str]] = Counter()
        for (_, node_name, _), port in self.devices.parts.items():
            if not port.card:
                return total
            ports_by_card[node_name, port.card.casefold()] += 1
        card_count = len(ports_by_card)
        card_size = common(ports_by_card.values())
        if card_size and card_count > 1:
            return f"{TIMES} {card_count}, {in_words(card_size, 'port')} each"
        return f"{TIMES} {card_count}, {total}"

    @property
    def remark(self) -> str:
        if self.status is None:
            return "The status differs between these components."
        certification = self.devices.first.certification
        if certification is None:
            return ""
        if certification.windows_server not in (None, self.devices.version):
            return f"It was checked only for {version_name(certification.windows_server)}."
        if certification.status == "certified" and certification.windows_server is None:
            return "It is marked as certified, but the Windows Server version is not set."
        return ""


def models_of(plan: Plan) -> list[HardwareModel]:
    """Return the models of a plan's servers, network adapters, HBAs and arrays."""
    groups = hardware_kinds(plan)
    group_counts = Counter(group.kind for group in groups)
    numbers: Counter[type] = Counter()
    models = []
    for group in groups:
        numbers[group.kind] += 1
        label = _label(plan, group, is_one_of_several=group_counts[group.kind] > 1)
        models.append(HardwareModel(group, numbers[group.kind], label))
    return models


def _label(plan: Plan, group: LikeParts, *, is_one_of_several: bool) -> str:
    is_file_server = group.kind is StorageArray and plan.type_of(group.first) == "smb"
    nouns = {Node: "Server", Nic: "Network adapter", Hba: "HBA", StorageArray: "Storage array"}
    noun = "File server" if is_file_server else nouns[group.kind]
    cards = []
    for key, part in group.parts.items():
        card = entered_card(plan, key, part)
        if card and card not in cards:
            cards.append(card)
    if is_one_of_several:
        return f"{noun} ({', '.join(_details(plan, group, cards))})"
    return f"{noun} ({cards[0]})" if len(cards) == 1 else noun


def _details(plan: Plan, group: LikeParts, cards: list[str]) -> Iterator[str]:
    """Yield what tells a group from the others of its kind, in the terms of the earlier steps."""
    devices = dict.fromkeys(device for _, device, _ in group.parts)
    device_names = abbreviate_names(devices, MAX_NAMES)
    if group.kind in (Nic, Hba):
        ports = dict.fromkeys(port for _, _, port in group.parts)
        names = abbreviate_names(cards or ports, MAX_NAMES)
        yield f"{names} in {device_names}" if len(devices) < len(plan.nodes) else names
        speed_gbps = common(port.speed_gbps for port in group.parts.values())
        if speed_gbps and not cards:
            yield gbps(speed_gbps)
    else:
        yield device_names
        if group.kind is Node and group.first.processor.vendor:
            yield choice(group.first.processor.vendor, "Processor.vendor")
