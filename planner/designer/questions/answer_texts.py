"""Parses the texts of an answer file. Each function returns the answers in one key's text."""

import re
from collections.abc import Callable, Sequence
from math import inf
from typing import Any, get_args

from planner.core.amounts import possible_values, unambiguous_text
from planner.core.hardware import split_vendor
from planner.designer.questions.certification import Lookup
from planner.designer.questions.question import AnswersError
from planner.designer.questions.servers import Server
from planner.designer.stages.vms import vm_row
from planner.schema import Certification
from planner.schema.fields import Version, normalize_date, normalize_line

NOT_CHOSEN = ("", "to be chosen", "to be decided", "not chosen", "open", "unknown")

NUMBER = r"\d+(?:[.,]\d+)*"
VM = re.compile(rf"(?:([^:]+):\s*)?(\d+)\s*x\s*(\d+)\s*/\s*({NUMBER})\s*/\s*({NUMBER})")
SIZE = re.compile(rf"({NUMBER})\s*([gtp]i?b)(?:\s+(?:ram|memory|usable))?", re.IGNORECASE)
SEPARATOR = re.compile(r"\s*(?:;|,(?=\D|$|\d+\s*x)|(?<=\D),)\s*")  # "1,5 TB" is one value
ONLY_A_NUMBER = re.compile(r"[\d.,]+(?:\s.*)?")  # a number with an unknown unit
CORES = re.compile(r"(?:(\d+)\s*x\s*)?(\d+)\s*cores?", re.IGNORECASE)
PROCESSOR = re.compile(r"\b(?:intel|xeon|amd|epyc|opteron)\b", re.IGNORECASE)
# Counts around a processor name: "2 x AMD EPYC 9124 16-Core Processor", "… (16 cores)"
TIMES = re.compile(r"(\d+)\s*x\s*", re.IGNORECASE)
EACH = re.compile(r"\s*\(?\b(\d+)[\s-]*cores?\b(?:\s+(?:each|processor)\b)?\)?", re.IGNORECASE)
ALL = re.compile(r"\b(?:total|in all|together)\b", re.IGNORECASE)
FEATURE = re.compile(r"(no\s+)?(64-bit|(?:hardware\s+)?virtualization|dep)", re.IGNORECASE)
FEATURES = {"64-bit": "x64", "virtualization": "hardware_virtualization", "dep": "dep"}
LOOKUP = re.compile(
    r"(server|nic|hba|array)\s+(?:(.+?)\s+)??(certified|not certified|not checked)", re.IGNORECASE
)
CHECKED_ON = re.compile(r"checked on\s+(\S+)", re.IGNORECASE)
STATUS: dict[str, Any] = {"certified": "certified", "not certified": "not_certified"}
LOOKUP_EXAMPLE = "“server certified, NIC Intel E810 not certified, checked on 2026-03-01”"


def client(text: str) -> dict[str, str]:
    client, _, title = text.partition(":")
    title = title.strip()
    if title.partition(" ")[0].islower():  # a name such as "iSCSI" keeps its spelling
        title = title[0].upper() + title[1:]
    return {"client": client.strip(), "title": title}


def domain(text: str) -> dict[str, Any]:
    """Parse a domain and its DNS servers, either of which may be left out."""
    domain, *dns_servers = re.split(r"(?:[\s,;]+|^(?=dns\s))(?:dns\s+)?", text.lower())
    return {"dns_servers": tuple(dns_servers)} | ({"domain": domain} if domain else {})


def nodes(text: str) -> dict[str, int]:
    return {"nodes": _number(text, "nodes", int, 3)}


def failures(text: str) -> dict[str, int]:
    return {"failures": _number(text, "failures", int, 1)}


def _number(text: str, key: str, kind: Callable[[str], Any], example: float) -> Any:
    text = text.removesuffix("%").strip()
    if kind is float:
        text = text.replace(",", ".")
    try:
        return kind(text)
    except ValueError:
        what = "a whole number" if kind is int else "a number"
        raise AnswersError(
            key, f"“{text}” is not {what}. Enter a value such as {example}."
        ) from None


def growth(text: str) -> dict[str, float]:
    """Return the ``growth`` answer as a yearly percentage.

    A number between 0 and 1 without a percent sign is a fraction, so 0.1 means 10%. Spreadsheets
    store percentages that way.
    """
    value: float = _number(text, "growth", float, 10)
    is_share = 0 < value < 1 and "%" not in text
    return {"growth_percent": round(value * 100, 6) if is_share else value}


def vcpus_per_core(text: str) -> dict[str, float]:
    ratio = _number(text.removesuffix(":1"), "vcpus_per_core", float, 4)
    if not 0 < ratio < inf:
        raise AnswersError("vcpus_per_core", "Enter a number greater than 0, such as 4.")
    return {"vcpus_per_core_limit": ratio}


def one_of(key: str, *choices: str) -> Callable[[str], dict[str, str]]:
    """Return the parser for an answer that is one of a few words."""

    def parse(text: str) -> dict[str, str]:
        if (value := text.lower()) not in choices:
            valid = f"{', '.join(choices[:-1])} or {choices[-1]}"
            raise AnswersError(key, f"“{value}” is not a valid value. Use {valid}.")
        return {key: value}

    return parse


def owned(texts: Sequence[str]) -> dict[str, bool]:
    parse = one_of("owned", "servers", "storage", "switches")
    words = (e for text in texts for e in re.findall(r"[^\s,;]+", text) if e != "and")
    return {f"owns_{parse(word)['owned']}": True for word in words}


def split_parts(text: str) -> list[str]:
    return [part for part in SEPARATOR.split(text) if part]


def read_amount(text: str, answer: str) -> float:
    """Parse a number that has a decimal point or comma, or raise ``AnswersError`` if unclear.

    A comma before three digits separates thousands. ``answer`` names the quick start answer for the
    error.
    """
    values = possible_values(text)
    if not values or (len(values) > 1 and "." in text):
        meant = " or ".join(map(unambiguous_text, values)) or "a number such as 1.5"
        raise AnswersError(answer, f"“{text}” is ambiguous or is not a number. Enter {meant}.")
    return values[0]


def windows_server(text: str) -> dict[str, Any]:
    """Parse a Windows Server version and optional edition, such as ``2012 R2 standard``."""
    normalized = re.sub(r"^(?:windows\s+)?(?:server\s+)?|\s+edition$", "", text.lower())
    version, _, edition = re.sub(r"\s+r2\b", "r2", normalized).partition(" ")
    editions = ("standard", "datacenter", "enterprise")
    if version not in get_args(Version) or (edition and edition not in editions):
        versions = ", ".join(get_args(Version))
        message = (
            f"“{text}” is not a recognized Windows Server version or edition. Enter a version "
            f"({versions}), optionally followed by “standard” or “datacenter”."
        )
        raise AnswersError("windows_server", message)
    return {"windows_server": version, "edition": edition or None}


def server(text: str) -> dict[str, Any]:
    """Parse a server's model, processor, cores and memory, all of which are optional."""
    if text.lower() in NOT_CHOSEN:
        return {}
    values: dict[str, Any] = {}
    for part in split_parts(text):
        if cores := CORES.fullmatch(part):
            if cores[1] is None:
                message = (
                    "Enter both the number of processors and the cores per processor, such as "
                    f"“2 x {cores[2]} cores”."
                )
                raise AnswersError("server", message)
            values |= {"sockets": int(cores[1]), "cores_per_socket": int(cores[2])}
        elif size := SIZE.fullmatch(part):
            is_tib = size[2].lower().startswith("t")  # memory comes in powers of two
            values["memory_gib"] = read_amount(size[1], "server") * (1024 if is_tib else 1)
        elif feature := FEATURE.fullmatch(part):
            values[FEATURES[feature[2].lower().split()[-1]]] = not feature[1]
        elif part.lower() in ("intel", "amd"):
            values["processor_vendor"] = part.lower()
        elif PROCESSOR.search(part):
            values |= _processor(part)
        elif "server_model" in values or ONLY_A_NUMBER.fullmatch(part):
            message = (
                f"“{part}” was not recognized. Use the format “Dell PowerEdge R660, Intel Xeon "
                "Gold 6526Y, 2 x 16 cores, 512 GB”."
            )
            raise AnswersError("server", message)
        else:
            values["server_vendor"], values["server_model"] = split_vendor(part)
    return values


def servers(texts: Sequence[str]) -> dict[str, Any]:
    described = []
    for number, text in enumerate(texts, 1):
        try:
            described.append(Server(**server(text)))
        except AnswersError as error:
            raise AnswersError("servers", f"Server {number}: {error.message}") from None
    if len(described) < 2:
        raise AnswersError("servers", "List one description for each node, and at least two.")
    return {"servers": tuple(described), "nodes": len(described)}


def _processor(text: str) -> dict[str, Any]:
    """Parse a processor name, along with the sockets and cores per socket if they are given."""
    times, each = TIMES.match(text), EACH.search(text)
    if each and ALL.search(text):
        message = f"“{text}” is ambiguous. Use the format “2 x Intel Xeon Gold 6526Y (16 cores)”."
        raise AnswersError("server", message)
    values: dict[str, Any] = {
        "processor": EACH.sub("", text[times.end() if times else 0 :]).strip()
    }
    if times:
        values["sockets"] = int(times[1])
    if each:
        values["cores_per_socket"] = int(each[1])
    return values


def vms(text: str) -> dict[str, Any]:
    if text.startswith("file:"):
        message = (
            "VMs cannot be imported from a file here. List the VMs instead, such as “30 x 2/8/80”."
        )
        raise AnswersError("vms", message)
    vms = []
    for part in split_parts(text):
        kind = VM.fullmatch(part)
        if kind is None:
            message = (
                f"“{part}” was not recognized. Enter the VMs as quantity x vCPUs/memory/disk, with "
                "sizes in GiB, such as “30 x 2/8/80”. To import VMs instead, enter “file:” "
                "followed by the name of an inventory file."
            )
            raise AnswersError("vms", message)
        vms.append(
            vm_row(
                name=_normalized(normalize_line, (kind[1] or "").strip(), "vms", "The text"),
                count=int(kind[2]),
                vcpus=int(kind[3]),
                memory_gib=read_amount(kind[4], "vms"),
                disk_gib=read_amount(kind[5], "vms"),
            )
        )
    return {"vms": tuple(vms)}


def certification(text: str) -> dict[str, Any]:
    """Parse models and their Windows Server Catalog results, such as "NIC E810 not certified"."""
    lookups, checked_on = [], None
    for part in filter(None, (" ".join(each.split()) for each in re.split(r"[,;]", text))):
        if day := CHECKED_ON.fullmatch(part):
            checked_on = _normalized(normalize_date, day[1], "certification", f"“{day[1]}”")
        elif lookup := LOOKUP.fullmatch(part):
            lookups.append((lookup[1].lower(), STATUS.get(lookup[3].lower()), lookup[2]))
        else:
            message = f"“{part}” was not recognized. Use the format {LOOKUP_EXAMPLE}."
            raise AnswersError("certification", message)
    results = (
        Lookup(kind, status and Certification(status=status, checked_on=checked_on), name)
        for kind, status, name in lookups
    )
    return {"certifications": tuple(results)}


def _normalized(normalize: Callable[[str], str], text: str, key: str, subject: str) -> str:
    try:
        return normalize(text)
    except ValueError as error:
        raise AnswersError(key, f"{subject} {error}.") from None
