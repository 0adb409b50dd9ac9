"""Parses the texts of an answer file. Each function returns the answers in one key's text."""

import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any, get_args

from planner.engine.core.text import quantities
from planner.engine.core.text.processor_counts import NUMBER_WORDS
from planner.engine.core.text.typed_addresses import read_dns_server, read_domain, split_addresses
from planner.engine.core.workload.vm_origins import Origin
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.certification import Lookup
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.vms import vm_row
from planner.engine.schema import Certification, Vm
from planner.engine.schema.fields import Version, normalize_date, normalize_line

NUMBER = r"\d+(?:[.,]\d+)*"
VM_ROW = re.compile(  # "Web: 30 x 2/8/80"
    r"(?:(?P<name>[^:]+):\s*)?(?P<count>\d[^x*/]*)[x*]"
    r"(?P<vcpus>[^/]+)/(?P<memory>[^/]+)/(?P<disk>[^/]+?)"
    r"(?:\s+\(?(?P<origin>new|physical)\)?)?",
    re.IGNORECASE,
)
ORIGINS: dict[str, Origin] = {"new": "new", "physical": "physical"}
# The comma in "1,000 x 2/8/80", but not the one between the rows in "4 x 2/8/80,100 x 1/4/60"
THOUSANDS_OF_VMS = re.compile(r"((?:^|[;:]|,\s)\s*\d\d?),(?=\d{3}\s*x)")
# "512 GB", "1,5 To" or "4T". A bare G needs a space or three digits, because "25G" is a speed.
WITH_UNIT = (
    rf"{NUMBER}\s*(?:[mgtp]i?[bo]|(?:[mgtp]|mega|giga|tera|peta)bytes?|t|(?<=\d{{3}})g|(?<=\s)g)"
)
SIZE = re.compile(rf"({WITH_UNIT})(?:\s+(?:ram|memory|usable))?", re.IGNORECASE)
SEPARATOR = re.compile(r";|,(?=\D|$|\d+\s*x)|(?<=\D),")  # "1,5 TB" is one value
ONLY_A_NUMBER = re.compile(r"[\d.,]+(?:\s.*)?")  # a number with an unknown unit
COUNT = rf"\d{{1,9}}|(?a:{'|'.join(NUMBER_WORDS)})"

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
    """Parse "corp.example.com, DNS 10.0.0.2 10.0.0.3", either part of which may be left out."""
    domain_name, *addresses = re.split(r"(?:[\s,;]+|^(?=dns\s))(?:dns\s+)?", text.lower())
    dns_servers = split_addresses(" ".join(addresses))
    reader = ValueReader("domain")
    reader.check(read_domain, domain_name)
    for address in dns_servers:
        reader.check(read_dns_server, address)
    answers = reader.answers(dns_servers=tuple(dns_servers))
    if domain_name:
        answers["domain"] = domain_name
    return answers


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
    return lambda text: {key: _parse_choice(text, key, choices)}


def _parse_choice(text: str, key: str, choices: Sequence[str]) -> str:
    value = text.lower()
    if value not in choices:
        valid_values = f"{', '.join(choices[:-1])} or {choices[-1]}"
        raise AnswersError(key, f"“{value}” is not a valid value. Use {valid_values}.")
    return value


def owned(texts: Sequence[str]) -> dict[str, bool]:
    """Parse the hardware that the client owns, such as "servers and switches"."""
    answers = {}
    for word in re.findall(r"[^\s,;]+", " ".join(texts)):
        if word != "and":
            hardware = _parse_choice(word, "owned", ("servers", "storage", "switches"))
            answers[f"owns_{hardware}"] = True
    if "owns_switches" in answers:
        answers["owns_storage_switches"] = True
    return answers


def read_count(text: str) -> int:
    """Return the number in a match of ``COUNT``."""
    return NUMBER_WORDS.get(text.lower()) or int(text)


def split_parts(text: str) -> list[str]:
    return [" ".join(part.split()) for part in SEPARATOR.split(text) if part.strip()]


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


def vms(text: str) -> dict[str, Any]:
    if text.startswith("file:"):
        message = (
            "VMs cannot be imported from a file here. List the VMs instead, such as “30 x 2/8/80”."
        )
        raise AnswersError("vms", message)
    reader = ValueReader("vms")
    text = THOUSANDS_OF_VMS.sub(r"\1", text)
    return reader.answers(vms=tuple(_parse_vm_row(part, reader) for part in split_parts(text)))


def _parse_vm_row(text: str, reader: ValueReader) -> Vm:
    row = VM_ROW.fullmatch(text)
    if row is None:
        message = (
            f"“{text}” was not recognized. Enter the VMs as quantity x vCPUs/memory/disk, with "
            "sizes in GiB, such as “30 x 2/8/80”. To import VMs instead, enter “file:” "
            "followed by the name of an inventory file."
        )
        raise AnswersError("vms", message)
    vm = vm_row(
        name=_normalize_or_raise(normalize_line, (row["name"] or "").strip(), "vms", "The text"),
        count=reader.count(quantities.VM_COUNT, row["count"]),
        vcpus=reader.count(quantities.VCPUS, row["vcpus"]),
        memory_gib=reader.amount(quantities.VM_MEMORY, row["memory"]),
        disk_gib=reader.amount(quantities.VM_DISK, row["disk"]),
    )
    return replace(vm, origin=ORIGINS.get((row["origin"] or "").casefold()))


def certification(text: str) -> dict[str, Any]:
    """Parse models and their Windows Server Catalog results, such as "NIC E810 not certified"."""
    statements = []
    checked_on = None  # applies to all results, wherever it is in the text
    for phrase in re.split(r"[,;]", text):
        part = " ".join(phrase.split())
        if day := CHECKED_ON.fullmatch(part):
            checked_on = _normalize_or_raise(normalize_date, day[1], "certification", f"“{day[1]}”")
        elif match := LOOKUP.fullmatch(part):
            statements.append(match.groups())
        elif part:
            message = f"“{part}” was not recognized. Use the format {LOOKUP_EXAMPLE}."
            raise AnswersError("certification", message)

    lookups = []
    for kind, name, status_text in statements:
        status = STATUS.get(status_text.lower())
        result = Certification(status=status, checked_on=checked_on) if status else None
        lookups.append(Lookup(kind.lower(), result, name))
    return {"certifications": tuple(lookups)}


def _normalize_or_raise(normalize: Callable[[str], str], text: str, key: str, subject: str) -> str:
    try:
        return normalize(text)
    except ValueError as error:
        raise AnswersError(key, f"{subject} {error}.") from None
