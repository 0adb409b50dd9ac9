"""Parses the texts of an answer file. Each function returns the answers in one key's text."""

import re
from collections.abc import Callable, Sequence
from typing import Any, get_args

from planner.core import quantities
from planner.core.hardware import split_vendor
from planner.core.typed_addresses import read_dns_server, read_domain
from planner.designer.questions.answer_values import ValueReader
from planner.designer.questions.certification import Lookup
from planner.designer.questions.question import AnswersError
from planner.designer.questions.servers import Server
from planner.designer.stages.vms import vm_row
from planner.schema import Certification
from planner.schema.fields import Version, normalize_date, normalize_line

NOT_CHOSEN = ("", "to be chosen", "to be decided", "not chosen", "open", "unknown")

NUMBER = r"\d+(?:[.,]\d+)*"
VM = re.compile(r"(?:([^:]+):\s*)?(\d[^x*/]*)[x*]([^/]+)/([^/]+)/([^/]+)", re.IGNORECASE)
WITH_UNIT = (
    rf"{NUMBER}\s*(?:[mgtp]i?[bo]|(?:[mgtp]|mega|giga|tera|peta)bytes?|t|(?<=\d{{3}})g|(?<=\s)g)"
)
SIZE = re.compile(rf"({WITH_UNIT})(?:\s+(?:ram|memory|usable))?", re.IGNORECASE)
SEPARATOR = re.compile(r"\s*(?:;|,(?=\D|$|\d+\s*x)|(?<=\D),)\s*")  # "1,5 TB" is one value
ONLY_A_NUMBER = re.compile(r"[\d.,]+(?:\s.*)?")  # a number with an unknown unit
PROCESSOR = re.compile(r"\b(?:intel|xeon|amd|epyc|opteron)\b", re.IGNORECASE)
NUMBERS = {"one": 1, "single": 1, "two": 2, "dual": 2, "four": 4, "quad": 4}
COUNT = rf"\d{{1,9}}|{'|'.join(NUMBERS)}"
# Counts around a processor name: "2 x AMD EPYC 9124 16-Core Processor", "dual Xeon 16C/32T"
TIMES = re.compile(
    rf"({COUNT})(?:[\s-]*(?:socket|cpu|processor)s?\b|\s*x(?!eon)"
    r"|(?<=[a-z])[\s-]+(?![\s-]|core)|(?<=^\d)\s+(?=intel|xeon|amd|epyc))\s*",
    re.IGNORECASE,
)
EACH = re.compile(  # A Xeon 8375C has 32 cores.
    r"\s*\(?\b(\d+(?=[\s-]*core)|(?<!-)\d{1,3})(?:[\s-]*cores?|c)(?:\s?/?\s?\d+t)?\b"
    r"(?:\s+(?:each|processor)\b)?\)?",
    re.IGNORECASE,
)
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
    reader = ValueReader("domain")
    reader.check(read_domain, domain)
    for server in dns_servers:
        reader.check(read_dns_server, server)
    return reader.answers(dns_servers=tuple(dns_servers)) | ({"domain": domain} if domain else {})


def amount(
    key: str, quantity: quantities.Quantity, name: str = ""
) -> Callable[[str], dict[str, Any]]:
    """Return the parser for an answer that is one number, whose ``name`` is the key by default."""

    def parse(text: str) -> dict[str, Any]:
        reader = ValueReader(key)
        return reader.answers(**{name or key: reader.amount(quantity, text)})

    return parse


def vcpus_per_core(text: str) -> dict[str, Any]:
    reader = ValueReader("vcpus_per_core")
    if not (ratio := reader.amount(quantities.VCPUS_PER_CORE, text)):
        raise AnswersError(reader.key, "Enter a number greater than 0, such as 4.")
    return reader.answers(vcpus_per_core_limit=ratio)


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
    words = (word for text in texts for word in re.findall(r"[^\s,;]+", text) if word != "and")
    return {f"owns_{parse(word)['owned']}": True for word in words}


def split_parts(text: str) -> list[str]:
    return [part for part in SEPARATOR.split(text) if part]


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
    reader = ValueReader("server")
    return reader.answers(**_server(text, reader))


def _server(text: str, reader: ValueReader) -> dict[str, Any]:
    """Parse a server's model, processor, cores and memory, all of which are optional."""
    if text.lower() in NOT_CHOSEN:
        return {}
    values: dict[str, Any] = {}
    for part in split_parts(text):
        counts, name = _processor_counts(part, reader)
        if counts and not name:
            values |= counts
            if "sockets" not in values or (
                "sockets" not in counts and part.lower().endswith("cores")
            ):
                message = (
                    "Enter both the number of processors and the cores per processor, such as "
                    f"“2 x {counts['cores_per_socket']} cores”."
                )
                raise AnswersError("server", message)
        elif size := SIZE.fullmatch(part):
            values["memory_gib"] = reader.amount(quantities.NODE_MEMORY, size[1])
        elif feature := FEATURE.fullmatch(part):
            values[FEATURES[feature[2].lower().split()[-1]]] = not feature[1]
        elif part.lower() in ("intel", "amd"):
            values["processor_vendor"] = part.lower()
        elif PROCESSOR.search(part):
            values |= {**counts, "processor": name}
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
    described, reader = [], ValueReader("servers")
    for number, text in enumerate(texts, 1):
        try:
            described.append(Server(**_server(text, reader)))
        except AnswersError as error:
            raise AnswersError("servers", f"Server {number}: {error.message}") from None
    if len(described) < 2:
        raise AnswersError("servers", "List one description for each node, and at least two.")
    return reader.answers(servers=tuple(described), nodes=len(described))


def _processor_counts(text: str, reader: ValueReader) -> tuple[dict[str, int], str]:
    """Return the sockets and the cores per socket that a text gives, and the rest of the text."""
    if EACH.search(text) and ALL.search(text):
        if "core" not in text.lower():  # "32C total" stays part of the name.
            return {}, text
        message = f"“{text}” is ambiguous. Use the format “2 x Intel Xeon Gold 6526Y (16 cores)”."
        raise AnswersError("server", message)
    times = TIMES.match(text)
    remainder, counts = text[times.end() if times else 0 :], {}
    if times:
        counts["sockets"] = NUMBERS.get(times[1].lower()) or reader.count(
            quantities.SOCKETS, times[1]
        )
    if cores_match := EACH.search(remainder):
        counts["cores_per_socket"] = reader.count(quantities.CORES, cores_match[1])
    return counts, EACH.sub("", remainder).strip()


def vms(text: str) -> dict[str, Any]:
    if text.startswith("file:"):
        message = (
            "VMs cannot be imported from a file here. List the VMs instead, such as “30 x 2/8/80”."
        )
        raise AnswersError("vms", message)
    vms, reader = [], ValueReader("vms")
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
                count=reader.count(quantities.VM_COUNT, kind[2]),
                vcpus=reader.count(quantities.VCPUS, kind[3]),
                memory_gib=reader.amount(quantities.VM_MEMORY, kind[4]),
                disk_gib=reader.amount(quantities.VM_DISK, kind[5]),
            )
        )
    return reader.answers(vms=tuple(vms))


def certification(text: str) -> dict[str, Any]:
    """Parse models and their Windows Server Catalog results, such as "NIC E810 not certified"."""
    lookups, checked_on = [], None
    for part in filter(None, (" ".join(phrase.split()) for phrase in re.split(r"[,;]", text))):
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
