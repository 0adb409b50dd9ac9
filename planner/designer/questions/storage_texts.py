"""Parses the texts of an answer file about the storage and the witness."""

import re
from typing import Any, get_args

from planner.core.hardware import split_vendor
from planner.core.quantities import CAPACITY, DRIVE_SIZE, in_terabytes
from planner.designer.questions.addresses import name_key
from planner.designer.questions.answer_texts import (
    COUNT,
    NUMBER_WORDS,
    ONLY_A_NUMBER,
    SIZE,
    WITH_UNIT,
    split_parts,
)
from planner.designer.questions.answer_values import ValueReader
from planner.designer.questions.pool import MEDIA, Cache
from planner.designer.questions.question import AnswersError
from planner.sizing.pool import Resiliency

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
ANSWER_BY_COUNTED_NOUN = {
    "controller": "controllers",
    "hba port": "hba_ports",
    "hba card": "hba_cards",
    "fabric": "fabrics",
}
COUNT_AND_NOUN = re.compile(
    rf"({COUNT})[\s-]*({'|'.join(ANSWER_BY_COUNTED_NOUN)})s?", re.IGNORECASE
)
SPEED = re.compile(r"\d{1,2}\s*Gb|(?:\d{1,2}|[124]00)\s*G(?:bE|bps|b/s|bit/s|FC)?")  # not GB
DIRECT = ("direct", "directattached", "switchless", "backtoback")
DRIVES = re.compile(  # "6 x 3.84 TB SSD" or "cache 2 x 1.6 TB NVMe"
    rf"(?:(?:cache|capacity)\s+)?(?P<count>\d{{1,9}})\s*x\s*(?P<size>{WITH_UNIT})"
    r"(?:\s+(?:nvme|sas|sata|ssd|hdd|cache|capacity|drive)s?)*",
    re.IGNORECASE,
)
STANDBY = re.compile(
    r"(?:(?:one|1) (?:controller )?(?:on )?|active[/-])?standby(?: controller)?", re.IGNORECASE
)
SUBNETS = re.compile(
    r"(?:(?P<single>one|single|1)|two|separate|2) (?:iscsi )?subnets?", re.IGNORECASE
)
PHRASES: dict[str, dict[str, Any]] = {
    **{name_key(resiliency): {"resiliency": resiliency} for resiliency in get_args(Resiliency)},
    **{phrase: {"storage_cabling": "direct"} for phrase in DIRECT},
}
WITNESS = re.compile(
    r"(disk|cloud|none|file[ _]share)(?: witness)?(?: on| at)?[\s,:]*|", re.IGNORECASE
)
ARRAYS = ("iscsi", "fibre_channel", "sas")
ONLY_FOR = {  # the answers that apply to only some storage types
    "standby": ARRAYS,
    "single_subnet": ("iscsi",),
    "hba_cards": ("fibre_channel", "sas"),
    "fabrics": ("fibre_channel",),
    **dict.fromkeys(("cache", "drive_media", "resiliency"), ("storage_spaces_direct",)),
}
STORAGE_EXAMPLES: dict[str, str] = {
    "iscsi": "iSCSI, Dell PowerStore 500T, 40 TB",
    "fibre_channel": "FC, Dell PowerStore 500T, 40 TB",
    "sas": "SAS, Dell PowerVault ME5024, 40 TB",
    "smb": "SMB, NetApp AFF A250, 40 TB",
    "storage_spaces_direct": "S2D, 40 TB",
}


def storage(text: str) -> dict[str, Any]:
    """Parse the storage type, followed by the optional details of the array or the drives."""
    type_text, *parts = split_parts(text) or [text]
    storage_type = STORAGE.get(type_text.lower())
    if storage_type is None:
        message = (
            f"“{type_text}” is not a recognized storage type. Start the answer with iSCSI, FC, "
            "SAS, SMB or S2D."
        )
        raise AnswersError("storage", message)

    values: dict[str, Any] = {"storage": storage_type}
    reader = ValueReader("storage")
    for part in parts:
        if SPEED.fullmatch(part):
            continue  # A link speed is no answer, and must not be taken for a capacity.
        if detail := _parse_detail(part, reader):
            if not _applies_to(storage_type, detail):
                raise AnswersError("storage", f"“{part}” does not apply to {type_text}. Remove it.")
            _check_one_capacity_tier(values, detail)
            values |= detail
        elif "array_model" in values or ONLY_A_NUMBER.fullmatch(part):
            example = STORAGE_EXAMPLES[storage_type]
            message = (
                f"“{part}” was not recognized. Give sizes with their unit, as in “{example}”. "
                "Other valid details include “1 controller”, “2 HBA ports” and “6 x 3.84 TB SSD”."
            )
            raise AnswersError("storage", message)
        else:
            values["array_vendor"], values["array_model"] = split_vendor(part)
    return reader.answers(**values)


def _applies_to(storage_type: str, detail: dict[str, Any]) -> bool:
    return all(storage_type in ONLY_FOR[name] for name in detail if name in ONLY_FOR)


def _check_one_capacity_tier(earlier: dict[str, Any], detail: dict[str, Any]) -> None:
    repeats_drives = "drives" in earlier and "drives" in detail
    if repeats_drives and ("drive_media" in earlier or "drive_media" in detail):
        message = "Say which drives are the cache, as in “8 x 8 TB HDD, 2 x 1.6 TB NVMe cache”."
        raise AnswersError("storage", message)


def _parse_detail(text: str, reader: ValueReader) -> dict[str, Any]:
    """Parse a part of the storage answer, or return nothing if it may be the array's model."""
    if match := SIZE.fullmatch(text):
        return {"usable_gib": reader.amount(in_terabytes(CAPACITY), match[1])}
    if match := COUNT_AND_NOUN.fullmatch(text):
        count, noun = map(str.lower, match.groups())
        return {ANSWER_BY_COUNTED_NOUN[noun]: NUMBER_WORDS.get(count) or int(count)}
    if match := DRIVES.fullmatch(text):
        size_gib = reader.amount(in_terabytes(DRIVE_SIZE), match["size"])
        return _drive_answers(text.lower(), int(match["count"]), size_gib)
    if match := SUBNETS.fullmatch(text):
        return {"single_subnet": bool(match["single"])}
    if STANDBY.fullmatch(text):
        return {"standby": True}
    return PHRASES.get(name_key(text), {})


def _drive_answers(description: str, count: int, size_gib: float) -> dict[str, Any]:
    media = next((name for name in MEDIA if name in description), None)
    if "cache" in description:
        return {"cache": Cache(count, size_gib, media or "nvme")}
    if media:
        return {"drives": (count, size_gib), "drive_media": media}
    return {"drives": (count, size_gib)}


def witness(text: str) -> dict[str, Any]:
    """Parse the witness type and the path of a file share. A path alone implies the type."""
    type_text, backslashes, share = text.partition("\\\\")
    if match := WITNESS.fullmatch(type_text):
        kind = (match[1] or "file share").lower().replace(" ", "_")
        if kind == "file_share" or not share:
            return {"witness": kind, "witness_path": (backslashes + share) or None}
    message = r"Enter disk, cloud, none, or a file share as in “file share \\server\share”."
    raise AnswersError("witness", message)
