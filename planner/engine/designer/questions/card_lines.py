"""Reads a network card's line in a quote, such as "Broadcom 57414 Dual Port 10/25GbE SFP28"."""

import re
from typing import NamedTuple

from planner.engine.core.text.processor_counts import NUMBER_WORDS, split_count
from planner.engine.core.text.quantities import SPEED
from planner.engine.designer.networks.nic_cards import Rdma

PORT_WORDS = {**NUMBER_WORDS, "dp": 2, "qp": 4}
GBPS = r"(?:[124]00|10|25|40|50|2\.5|1|5)"
START = r"(?<![\w.])"
SLOT = re.compile(r"\bpci[ -]?e(?:xpress)? ?(?:gen ?)?(?:\d(?:\.\d)?)? ?x(?:16|[1248])\b")
PORTS = re.compile(
    rf"{START}(?:([1-9]|{'|'.join(NUMBER_WORDS)})[ -]?ports?\b|([124])p\b|(dp|qp)\b"
    rf"|([1-9]) x (?={GBPS}(?!\d)|q?sfp|rj))"
)
PORTS_IN_MODEL = re.compile(r"\d-(?:xxv|c?q)?(?:da|sr|t)([124])l?\b")  # Intel's "X710-DA4"
SPEEDS = re.compile(  # "25GbE", "10/25Gb", "1000BASE-T", "Gigabit" or the end of "4 x 10"
    rf"{START}(?:(?:{GBPS}(?:gb?e?)?/){{0,6}}{GBPS}[ -]?g(?:b[a-z]*|e|ig[a-z]*)?\b"
    rf"|1000base|gigabit|(?<=\d x ){GBPS}(?:/{GBPS}){{0,6}}\b)"
)
RDMA_WORDS: dict[str, Rdma] = {"roce": "roce_v2", "iwarp": "iwarp"}


class CardLine(NamedTuple):
    """What a line states. If it does not fit one row, there is only a ``problem``."""

    ports: int | None = None
    speeds_gbps: tuple[float, ...] = ()  # A port may support several.
    problem: str = ""


def read_card_line(line: str) -> CardLine:
    text = SLOT.sub("pcie", re.sub(r"[\u2010-\u2015]", "-", line.lower()))
    card_count, text = split_count(text)
    text = re.sub(rf"{START}(\d) ?[x\u00d7*] ?(?!\d{{3}}(?<!00))", r"\1 x ", text)
    if card_count > 1 or (re.match(r"[2-9] x ", text) and not PORTS.match(text)):
        return CardLine(problem="This line lists several cards. Enter a row for each card")

    port_words = ["".join(groups) for groups in PORTS.findall(text)]
    speed_groups = {_speeds(phrase) for phrase in SPEEDS.findall(text)}
    if speed_groups and not port_words:
        port_words = PORTS_IN_MODEL.findall(text)
    port_counts = {PORT_WORDS.get(word) or int(word) for word in port_words}
    if len(port_counts) > 1 or len(speed_groups) > 1:
        return CardLine(
            problem="This line lists different ports. Enter a row for each type of port"
        )
    return CardLine(next(iter(port_counts), None), next(iter(speed_groups), ()))


def named_rdma(line: str) -> Rdma | None:
    """Return the type of RDMA in a line, unless it names none or both."""
    kinds = [kind for word, kind in RDMA_WORDS.items() if re.search(rf"(?i)(?<!no )\b{word}", line)]
    return kinds[0] if len(kinds) == 1 else None


def _speeds(phrase: str) -> tuple[float, ...]:
    if phrase in ("gigabit", "1000base"):
        return (1,)
    return tuple(SPEED.read(figure) for figure in re.findall(GBPS, phrase))
