"""Parses the description of a server in a form or a file, such as "R660, 2 x 16 cores, 512 GB"."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from planner.engine.core.hardware.components import split_vendor
from planner.engine.core.hardware.known_hardware.processors import (
    find_processor,
    is_processor_model,
    processor_vendor,
)
from planner.engine.core.text import quantities
from planner.engine.core.text.processor_counts import BRAND, COUNT_BEFORE, NUMBER, SIGN, split_count
from planner.engine.core.text.quantities import MEMORY_TRAITS, PER_NODE, THREADS
from planner.engine.designer.questions.answer_texts import (
    COUNT,
    ONLY_A_NUMBER,
    SIZE,
    read_count,
    split_parts,
)
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.cards import NodeCards
from planner.engine.designer.questions.descriptions import (
    BYTES,
    FIGURES,
    NAME,
    Phrase,
    details_pattern,
    is_model_name,
    is_plain_wording,
    names_a_product,
    split_phrases,
    trim,
)
from planner.engine.designer.questions.network_texts import parse_cards
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.servers import Server
from planner.engine.sizing.node_count import THREADS_PER_CORE

NOT_CHOSEN = ("", "to be chosen", "to be decided", "not chosen", "open", "unknown")
EXAMPLE = "Dell PowerEdge R660, Intel Xeon Gold 6526Y, 2 x 16 cores, 512 GB"
PROCESSOR = re.compile(rf"\b(?:{BRAND})", re.IGNORECASE)
TIMES = r" ?[x\u00d7*] ?"
CORES = (  # "16 cores", "16-Core" or "16C/32T", but not the model in "Xeon 8375C"
    rf"(?:(?:{COUNT})[ -]{{0,3}}cores?|(?<!-)\d{{1,3}}c)(?:{THREADS})?"
    r"(?: (?:each|processors?|cpus?|per (?:socket|cpu|processor)))?"
)
SIZES = rf"(?:\d\d?{TIMES})?(?:\d (?=0\d\d|536))?{FIGURES} ?[gt]{BYTES}(?:{TIMES}\d\d?)?"
MEMORY = rf"{SIZES}(?: (?:(?:of )?(?:ram|memory)|each|{PER_NODE}|{MEMORY_TRAITS}))*"
DETAILS = details_pattern(
    other_hardware=(
        rf"{SIZES}(?: (?:ssd|hdd|nvme|sas|sata|m\.2|boot|boss|disk|drive)s?)+"
        rf"|(?:(?:{COUNT})(?:{TIMES}| ))?intel (?:ethernet|optane|(?:[eix]|xl|xxv)\d{{3}})(?:-\w+)?"
        rf"|(?:\d\d?{TIMES})?(?:1|10|25|40|100) ?(?:gbe|gbit/s|gbps|gb/s|gbase-t)"
        rf"|\d\d?{TIMES}(?:1|10|25|40|100) ?gb?"
    ),
    memory=rf"(?:(?:ram|memory):? )?{MEMORY}(?: ?\({MEMORY}\))?",
    sockets_and_cores=(  # but not "EPYC 7373X 16-Core"
        rf"(?!\d{{4}})(?:{COUNT})(?:(?: (?:socket|cpu)s?)?{TIMES}\(?|(?<=[a-z])[ -]){CORES}"
    ),
    cores=CORES,
    sockets=rf"{NUMBER}(?:(?:{TIMES}|[ -]*)(?:socket|cpu|processor)s?| ?{SIGN}$)|{COUNT_BEFORE}",
)
# What a quote says about a processor or its memory, and a plan has no field for
HARMLESS = re.compile(
    rf"(?:[ (/@]{{0,3}}(?:{FIGURES} ?(?:[gm]hz|gt/s|w|threads|mb? (?:l3 )?cache)|turbo|ht|[124]u"
    r"|\d{1,3}(?:\.\d\d?)? ?mb|zen ?\dc?"
    rf"|cpus?|processors?|fio|kit|oem|box|for hpe|customer install|{MEMORY_TRAITS})\b\)?){{1,9}}",
    re.IGNORECASE,
)
KIT = re.compile(  # "Processor Kit for HPE ProLiant DL380 Gen10"
    r"(?: (?:fio|processor|cpu|option|kit)){1,4} for (?P<server>(?:[a-z]+ ){0,3}"
    r"[a-z]{0,2}\d{2,4}[a-z]{0,3}(?: (?:gen ?\d\d?|[gmv]\d\d?|plus)){0,3})\b",
    re.IGNORECASE,
)
ESXI_COUNT = re.compile(rf"\b(\d{{1,3}}) cpus?{TIMES}((?:{BRAND})[^,;]*)", re.IGNORECASE)
IN_TOTAL = re.compile(r"\b(?:total|in all|together)\b", re.IGNORECASE)
ONLY_CORES = re.compile(r"\d+[ -]*c(?:ores?)?", re.IGNORECASE)
FEATURE = re.compile(
    r"(?P<no>no\s+)?(?P<name>64-bit|(?:hardware\s+)?virtualization|dep)", re.IGNORECASE
)
FEATURES = {"64-bit": "x64", "virtualization": "hardware_virtualization", "dep": "dep"}


def server(text: str) -> dict[str, Any]:
    reader = ValueReader("server")
    return reader.answers(**parse_server(text, reader))


def parse_server(text: str, reader: ValueReader, *, is_processor: bool = False) -> dict[str, Any]:
    """Return the fields of a ``Server`` that a text gives, and warn about the rest of the text.

    A name without a processor's brand is the server's model, unless the text ``is_processor``.
    """
    if text.lower() in NOT_CHOSEN:
        return {}
    description = _Description(reader, is_processor)
    text = re.sub(rf"(?i)(?<=[\d ][x\u00d7*])(?={BRAND})", " ", text)  # "2xEPYC"
    text = ESXI_COUNT.sub(lambda match: _with_sockets(int(match[1]), match[2], reader), text)
    kit = _find_processor_kit(text)
    if kit:
        text = text.replace(kit[0], "")
    for part in sorted(split_parts(text), key=_precedence):
        description.read(part)
    values = description.values
    if kit and not is_processor and "server_model" not in values:
        values["server_vendor"], values["server_model"] = split_vendor(kit["server"])
    vendor, processor = values.get("processor_vendor"), values.get("processor")
    is_contradicted = vendor and processor_vendor(processor) not in (None, vendor)
    # In an otherwise clear text, a vendor by itself is left for the question's check to refuse.
    if is_contradicted and (reader.warnings or vendor not in split_parts(text.lower())):
        reader.warn(f"The text names both “{processor}” and another vendor. Remove one.")
        del values["processor_vendor"]
    return values


def _with_sockets(count: int, processor: str, reader: ValueReader) -> str:
    """Rewrite "16 CPUs x Xeon Silver 4208", in which ESXi counts the cores of all sockets."""
    known = find_processor(processor)
    if known and count % known.cores == 0:
        return f"{count // known.cores} x {processor}"
    if count <= 2 or (known and count < known.cores and quantities.SOCKETS.allows(count)):
        return f"{count} x {processor}"
    reader.warn(
        f"“{count} CPUs” could count cores or processors. Use the format “2 x Intel Xeon Gold "
        "6526Y (16 cores)”."
    )
    return processor


def _find_processor_kit(text: str) -> re.Match[str] | None:
    """Find the words that say which server a processor fits, unlike those of a rail kit."""
    for part in text.split(","):
        kit = KIT.search(part)
        if kit and PROCESSOR.search(part[: kit.start()]) and names_a_product(kit["server"]):
            return kit
    return None


def _precedence(part: str) -> int:
    """Rank a detail by itself above one among other words. Cores alone depend on the rest."""
    detail = DETAILS.fullmatch(part)
    if detail and detail["cores"]:
        return 3
    if SIZE.fullmatch(part):
        return 0
    return 1 if detail else 2


@dataclass(slots=True)
class _Description:
    """Collects a server's values from the comma-separated parts of its description."""

    reader: ValueReader
    is_processor: bool
    values: dict[str, Any] = field(default_factory=dict)

    def read(self, part: str) -> None:
        count, counted = split_count(part)
        if size := SIZE.fullmatch(part):
            self._add(part, memory_gib=self.reader.amount(quantities.NODE_MEMORY, size[1]))
        elif feature := FEATURE.fullmatch(part):
            last_word = feature["name"].lower().split()[-1]
            self._add(part, **{FEATURES[last_word]: not feature["no"]})
        elif count and self._is_one_processor(counted):
            self._add(part, sockets=count)
            self.read(counted)
        else:
            self._read_phrases(part, split_phrases(part, DETAILS))

    def _is_one_processor(self, text: str) -> bool:
        """Return whether a count beside a text is of processors, and not of servers or modules."""
        phrases = split_phrases(text, DETAILS)
        if any(phrase.kind not in (NAME, "cores") for phrase in phrases):
            return False
        names = [name for kind, words in phrases if kind == NAME for name in _split_names(words)]
        names = [name for name in names if not HARMLESS.fullmatch(name)]
        if len(names) != 1 or not is_model_name(names[0]):
            return False
        return self.is_processor or bool(PROCESSOR.search(names[0]))

    def _read_phrases(self, part: str, phrases: Sequence[Phrase]) -> None:
        if re.search(r"(?i)\b\d+[ -]*cores?\b", part) and IN_TOTAL.search(part):
            message = (
                f"“{part}” is ambiguous. Use the format “2 x Intel Xeon Gold 6526Y (16 cores)”."
            )
            raise AnswersError("server", message)
        names = [name for kind, text in phrases if kind == NAME for name in _split_names(text)]
        unread_names = [name for name in names if not self._read_name(name, part)]
        if unread_names:  # They may change what the details beside them mean.
            message = f"“{part}” was not fully understood. Use the format “{EXAMPLE}”."
            if ONLY_A_NUMBER.fullmatch(part) and not PROCESSOR.search(part):
                raise AnswersError("server", message)
            self.reader.warn(message)
        for kind, text in phrases:
            if kind == "other_hardware":
                self.reader.warn(f"“{text}” was not used. Enter NICs and drives separately.")
            elif kind == "memory" and not unread_names:
                size = re.sub(r"^\D+", "", text)
                self._add(text, memory_gib=self.reader.detail(quantities.NODE_MEMORY, size))
        if not any(
            PROCESSOR.search(name) and self.values.get("processor") != name for name in unread_names
        ):
            self._read_counts(part, phrases)

    def _read_name(self, name: str, part: str) -> bool:
        """Take a name as the processor or the model, and return whether that accounts for it."""
        if HARMLESS.fullmatch(name):
            if "ghz" in name.lower() and "processor" in self.values and PROCESSOR.search(part):
                self.values["processor"] += f" {name}"
            return True
        if name.lower() in ("intel", "amd"):
            self._add(name, processor_vendor=name.lower())
            return True
        if self.is_processor or PROCESSOR.search(name):
            return self.values.setdefault("processor", name) == name and is_model_name(name)
        may_be_model = names_a_product(name) or (part.startswith(name) and is_model_name(name))
        if "server_model" in self.values or ONLY_A_NUMBER.fullmatch(name) or not may_be_model:
            return False
        self.values["server_vendor"], self.values["server_model"] = split_vendor(name)
        return is_model_name(name) and not is_plain_wording(name)

    def _read_counts(self, part: str, phrases: Sequence[Phrase]) -> None:
        is_counted = "sockets" in self.values or is_processor_model(self.values.get("processor"))
        may_be_total = ONLY_CORES.fullmatch(part) and not is_counted
        has_processor = (self.is_processor and not may_be_total) or bool(PROCESSOR.search(part))
        has_sockets = any(phrase.kind == "sockets" for phrase in phrases)
        # A count among other words may be something else, so a fault in it is only a warning.
        read = self.reader.amount if len(phrases) == 1 else self.reader.detail
        for kind, text in phrases:
            counts = [str(read_count(word)) for word in re.findall(COUNT, text.lower())]
            if kind in ("sockets", "sockets_and_cores"):
                self._add(text, sockets=read(quantities.SOCKETS, counts.pop(0)))
            if kind not in ("cores", "sockets_and_cores") or IN_TOTAL.search(part):
                continue
            if (
                kind == "cores"
                and has_processor
                and self._is_multiple_of_known_cores(int(counts[0]))
            ):
                continue
            if kind != "cores" or has_processor or has_sockets or self._is_per_socket(text):
                self._add(text, cores_per_socket=read(quantities.CORES, counts[0]))
                continue
            message = (
                f"“{text}” is ambiguous. Enter both the number of processors and the cores per "
                f"processor, such as “2 x {counts[0]} cores”."
            )
            if re.fullmatch(r"(?i)\d+[ -]*cores", part):
                raise AnswersError("server", message)
            self.reader.warn(message)

    def _is_multiple_of_known_cores(self, count: int) -> bool:
        """Return whether a quote's "cores" are its processor's threads, or those of all sockets."""
        known = find_processor(self.values.get("processor"))
        factors = {THREADS_PER_CORE, self.values.get("sockets") or 1} - {1}
        return known is not None and count / known.cores in factors

    def _is_per_socket(self, cores: str) -> bool:
        """Return True for "32C" after a processor, but not for "32 cores", which may be a total."""
        has_processor = "sockets" in self.values or "processor" in self.values
        return has_processor and not cores.lower().endswith("cores")

    def _add(self, text: str, **values: Any) -> None:
        for name in ("sockets", "cores_per_socket", "memory_gib"):
            if values.get(name) and self.values.get(name) == 0:  # The zero has its own warning.
                del self.values[name]
        self.reader.add(self.values, values, text)


def _split_names(text: str) -> list[str]:
    """Separate a model from a processor, as in "Dell R650 Xeon 4309Y" or the reverse."""
    brand = PROCESSOR.search(text)
    if brand is None:
        return [text]
    if names_a_product(text[: brand.start()]):
        return [trim(text[: brand.start()]), trim(text[brand.start() :])]
    for word in re.finditer(r"\b(?=(\w.{0,30}))", text):
        if (
            word.start() > brand.start()
            and split_vendor(word[1])[0]
            and not text[: word.start()].lower().endswith(" for ")  # "Processor for HPE OEM"
            and not PROCESSOR.match(word[1])
        ):
            return [trim(text[: word.start()]), trim(text[word.start() :])]
    return [text]


class ServerEntry(NamedTuple):
    """An entry of the key ``servers``, with the texts of its own cards if it has any."""

    server: str
    cards: Mapping[str, str]


def servers(entries: Sequence[ServerEntry]) -> dict[str, Any]:
    reader = ValueReader("servers")
    parsed_servers = []
    node_cards = []
    for index, entry in enumerate(entries):
        try:
            parsed_servers.append(Server(**parse_server(entry.server, reader)))
            if entry.cards:
                node_cards.append(NodeCards(index, parse_cards(entry.cards, reader)))
        except AnswersError as error:
            raise AnswersError("servers", f"Server {index + 1}: {error.message}") from None
    if len(parsed_servers) < 2:
        raise AnswersError("servers", "List one description for each node, and at least two.")
    return reader.answers(
        servers=tuple(parsed_servers), nodes=len(parsed_servers), node_cards=tuple(node_cards)
    )
