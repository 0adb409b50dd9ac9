"""Parses the texts of an answer file. Each function returns the answers in one key's text."""

import re
from collections.abc import Callable
from itertools import pairwise
from typing import Any, get_args

from planner.core.amounts import possible_values, unambiguous_text
from planner.core.hardware import split_vendor
from planner.designer.nic_cards import Rdma
from planner.designer.questions.question import GIB_PER_TB, AnswersError
from planner.designer.stages.vms import vm_row
from planner.schema import Certification
from planner.schema.fields import Environment, Version, normalize_date, normalize_line

STORAGE: dict[str, str] = {
    "iscsi": "iscsi",
    "fc": "fibre_channel",
    "fibre channel": "fibre_channel",
    "fiber channel": "fibre_channel",
    "sas": "sas",
    "smb": "smb",
    "s2d": "storage_spaces_direct",
    "storage spaces direct": "storage_spaces_direct",
}
RDMA: dict[str, Rdma] = {"": "none", "roce": "roce_v2", "rocev2": "roce_v2", "iwarp": "iwarp"}
GIB = {"gb": 1e9 / 2**30, "gib": 1, "tb": GIB_PER_TB, "tib": 1024, "pb": 1e15 / 2**30}
NOT_CHOSEN = ("", "to be chosen", "to be decided", "not chosen", "open", "unknown")

NUMBER = r"\d+(?:[.,]\d+)*"
NIC = re.compile(rf"(\d+)\s*x\s*({NUMBER})\s*(?:g|gb|gbe|gbit/s|gbps)?\s*(roce(?:v2)?|iwarp|)")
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
COUNTED = re.compile(r"(\d+)\s*(controller|hba port)s?", re.IGNORECASE)
DRIVES = re.compile(rf"(\d+)\s*x\s*({NUMBER})\s*([gt]i?b)(?:\s+drives?)?", re.IGNORECASE)
STORAGE_EXAMPLES: dict[str, str] = {
    "iscsi": "iSCSI, Dell PowerStore 500T, 40 TB",
    "fibre_channel": "FC, Dell PowerStore 500T, 40 TB",
    "sas": "SAS, Dell PowerVault ME5024, 40 TB",
    "smb": "SMB, NetApp AFF A250, 40 TB",
    "storage_spaces_direct": "S2D, 40 TB",
}
LOOKUP = re.compile(
    r"(server|nic|hba|array)\s+(?:(.+?)\s+)??(certified|not certified|not checked)", re.IGNORECASE
)
CHECKED_ON = re.compile(r"checked on\s+(\S+)", re.IGNORECASE)
STATUS: dict[str, Any] = {"certified": "certified", "not certified": "not_certified"}
LOOKUP_EXAMPLE = "“server certified, NIC Intel E810 not certified, checked on 2026-03-01”"
LAN = re.compile(
    r"(\S+/\d+)?((?:[\s,;]*(?:gateway\s+[^\s,;]+|vlan\s+\d+|untagged))*)", re.IGNORECASE
)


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


def environment(text: str) -> dict[str, str]:
    return _choice(text, "environment", get_args(Environment))


def layout(text: str) -> dict[str, str]:
    return _choice(text, "layout", ("dedicated", "team"))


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


def _choice(text: str, key: str, choices: tuple[str, ...]) -> dict[str, str]:
    value = text.lower()
    if value not in choices:
        raise AnswersError(key, f"“{value}” is not a valid value. Use {' or '.join(choices)}.")
    return {key: value}


def _parts(text: str) -> list[str]:
    return [part for part in SEPARATOR.split(text) if part]


def _amount(text: str, answer: str) -> float:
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


def lan(text: str) -> dict[str, Any]:
    """Parse a subnet, followed by a gateway and a VLAN in either order. All are optional."""
    match = LAN.fullmatch(text)
    if match is None:
        message = "Enter the LAN in the format “10.20.10.0/24, gateway 10.20.10.1, VLAN 10”."
        raise AnswersError("lan", message)
    words = re.split(r"[\s,;]+", match[2].lower())
    named = dict(pairwise(words))
    values = {"gateway": named.get("gateway"), "vlan": int(named.get("vlan", 0))}
    return values | ({"subnet": match[1]} if match[1] else {})


def server(text: str) -> dict[str, Any]:
    """Parse a server's model, processor, cores and memory, all of which are optional."""
    if text.lower() in NOT_CHOSEN:
        return {}
    values: dict[str, Any] = {}
    for part in _parts(text):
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
            values["memory_gib"] = _amount(size[1], "server") * (1024 if is_tib else 1)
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


def nics(text: str) -> dict[str, Any]:
    nics: list[tuple[float, Rdma]] = []
    for part in _parts(text.lower()):
        nic = NIC.fullmatch(part)
        if nic is None or int(nic[1]) > 99:
            message = (
                f"“{part}” was not recognized. Enter the number of ports and their speed in "
                "Gbit/s, such as “4 x 25” or “2 x 25 RoCE”."
            )
            raise AnswersError("nics", message)
        nics += [(_amount(nic[2], "nics"), RDMA[nic[3]])] * int(nic[1])
    return {"nics": tuple(nics)}


def storage(text: str) -> dict[str, Any]:
    """Parse the storage type, followed by the optional details of the array or the drives."""
    kind, *parts = _parts(text) or [text]
    if kind.lower() not in STORAGE:
        message = (
            f"“{kind}” is not a recognized storage type. Start the answer with iSCSI, FC, SAS, SMB "
            "or S2D."
        )
        raise AnswersError("storage", message)
    values: dict[str, Any] = {"storage": STORAGE[kind.lower()]}
    for part in parts:
        if size := SIZE.fullmatch(part):
            values["usable_gib"] = _amount(size[1], "storage") * GIB[size[2].lower()]
        elif counted := COUNTED.fullmatch(part):
            is_controller = counted[2].lower() == "controller"
            values["controllers" if is_controller else "hba_ports"] = int(counted[1])
        elif drives := DRIVES.fullmatch(part):
            size_gib = _amount(drives[2], "storage") * GIB[drives[3].lower()]
            values["drives"] = int(drives[1]), size_gib
        elif "array_model" in values or ONLY_A_NUMBER.fullmatch(part):
            example = STORAGE_EXAMPLES[STORAGE[kind.lower()]]
            message = (
                f"“{part}” was not recognized. Enter the usable capacity with its unit, as in "
                f"“{example}”."
            )
            raise AnswersError("storage", message)
        else:
            values["array_vendor"], values["array_model"] = split_vendor(part)
    return values


def vms(text: str) -> dict[str, Any]:
    if text.startswith("file:"):
        message = (
            "VMs cannot be imported from a file here. List the VMs instead, such as “30 x 2/8/80”."
        )
        raise AnswersError("vms", message)
    vms = []
    for part in _parts(text):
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
                memory_gib=_amount(kind[4], "vms"),
                disk_gib=_amount(kind[5], "vms"),
            )
        )
    return {"vms": tuple(vms)}


def certification(text: str) -> dict[str, Any]:
    """Parse models and their Windows Server Catalog results, such as "NIC E810 not certified"."""
    values: dict[str, Any] = {}
    lookups, checked_on = {}, None
    for part in filter(None, (" ".join(each.split()) for each in re.split(r"[,;]", text))):
        if day := CHECKED_ON.fullmatch(part):
            checked_on = _normalized(normalize_date, day[1], "certification", f"“{day[1]}”")
        elif lookup := LOOKUP.fullmatch(part):
            kind = lookup[1].lower()
            lookups[kind] = STATUS.get(lookup[3].lower())
            if lookup[2] and kind in ("server", "array"):
                values[f"{kind}_vendor"], values[f"{kind}_model"] = split_vendor(lookup[2])
            elif lookup[2]:
                values[f"{kind}_model"] = lookup[2]
        else:
            message = f"“{part}” was not recognized. Use the format {LOOKUP_EXAMPLE}."
            raise AnswersError("certification", message)
    results = ((k, Certification(status=e, checked_on=checked_on)) for k, e in lookups.items() if e)
    return values | {"certifications": tuple(results)}


def _normalized(normalize: Callable[[str], str], text: str, key: str, subject: str) -> str:
    try:
        return normalize(text)
    except ValueError as error:
        raise AnswersError(key, f"{subject} {error}.") from None
