"""Parses the texts of an answer file about the storage and the witness."""

import re
from typing import Any, get_args

from planner.core.hardware import split_vendor
from planner.core.quantities import CAPACITY, DRIVE_SIZE, in_terabytes
from planner.designer.questions.addresses import name_key
from planner.designer.questions.answer_texts import (
    COUNT,
    NUMBERS,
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
COUNTS = {
    "controller": "controllers",
    "hba port": "hba_ports",
    "hba card": "hba_cards",
    "fabric": "fabrics",
}
COUNTED = re.compile(rf"({COUNT})[\s-]*({'|'.join(COUNTS)})s?", re.IGNORECASE)
SPEED = re.compile(r"\d{1,2}\s*Gb|(?:\d{1,2}|[124]00)\s*G(?:bE|bps|b/s|bit/s|FC)?")  # not GB
DIRECT = ("direct", "directattached", "switchless", "backtoback")
DRIVES = re.compile(
    rf"(?:(?:cache|capacity)\s+)?(\d{{1,9}})\s*x\s*({WITH_UNIT})(?:\s+(?:nvme|sas|sata|ssd|hdd|cache|capacity|drive)s?)*",
    re.IGNORECASE,
)
STANDBY = re.compile(
    r"(?:(?:one|1) (?:controller )?(?:on )?|active[/-])?standby(?: controller)?", re.IGNORECASE
)
SUBNETS = re.compile(r"(?:(one|single|1)|two|separate|2) (?:iscsi )?subnets?", re.IGNORECASE)
PHRASES: dict[str, dict[str, Any]] = {
    **{name_key(resiliency): {"resiliency": resiliency} for resiliency in get_args(Resiliency)},
    **{phrase: {"storage_cabling": "direct"} for phrase in DIRECT},
}
WITNESS = re.compile(
    r"(disk|cloud|none|file[ _]share)(?: witness)?(?: on| at)?[\s,:]*|", re.IGNORECASE
)
ARRAYS = ("iscsi", "fibre_channel", "sas")
ONLY_FOR = {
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
    kind, *parts = split_parts(text) or [text]
    if kind.lower() not in STORAGE:
        message = (
            f"“{kind}” is not a recognized storage type. Start the answer with iSCSI, FC, SAS, SMB "
            "or S2D."
        )
        raise AnswersError("storage", message)
    values: dict[str, Any] = {"storage": STORAGE[kind.lower()]}
    reader = ValueReader("storage")
    for part in (phrase for phrase in parts if not SPEED.fullmatch(phrase)):
        if detail := _detail(part, reader):
            if any(values["storage"] not in ONLY_FOR[name] for name in detail.keys() & ONLY_FOR):
                raise AnswersError("storage", f"“{part}” does not apply to {kind}. Remove it.")
            if "drives" in detail and "drives" in values and "drive_media" in values | detail:
                message = (
                    "Say which drives are the cache, as in “8 x 8 TB HDD, 2 x 1.6 TB NVMe cache”."
                )
                raise AnswersError("storage", message)
            values |= detail
        elif "array_model" in values or ONLY_A_NUMBER.fullmatch(part):
            example = STORAGE_EXAMPLES[STORAGE[kind.lower()]]
            message = (
                f"“{part}” was not recognized. Give sizes with their unit, as in “{example}”. "
                "Other valid details include “1 controller”, “2 HBA ports” and “6 x 3.84 TB SSD”."
            )
            raise AnswersError("storage", message)
        else:
            values["array_vendor"], values["array_model"] = split_vendor(part)
    return reader.answers(**values)


def _detail(text: str, reader: ValueReader) -> dict[str, Any]:
    """Parse a part of the storage answer, or return nothing if it may be the array's model."""
    if size := SIZE.fullmatch(text):
        return {"usable_gib": reader.amount(in_terabytes(CAPACITY), size[1])}
    if count_match := COUNTED.fullmatch(text):
        return {
            COUNTS[count_match[2].lower()]: NUMBERS.get(count_match[1].lower())
            or int(count_match[1])
        }
    if drives := DRIVES.fullmatch(text):
        count, size_gib = int(drives[1]), reader.amount(in_terabytes(DRIVE_SIZE), drives[2])
        media = next((name for name in MEDIA if name in text.lower()), None)
        if "cache" in text.lower():
            return {"cache": Cache(count, size_gib, media or "nvme")}
        return {"drives": (count, size_gib)} | ({"drive_media": media} if media else {})
    if subnets := SUBNETS.fullmatch(text):
        return {"single_subnet": bool(subnets[1])}
    return {"standby": True} if STANDBY.fullmatch(text) else PHRASES.get(name_key(text), {})


def witness(text: str) -> dict[str, Any]:
    words, slashes, share = text.partition("\\\\")
    match = WITNESS.fullmatch(words)
    kind = match and (match[1] or "file share").lower().replace(" ", "_")
    if not kind or (share and kind != "file_share"):
        message = r"Enter disk, cloud, none, or a file share as in “file share \\server\share”."
        raise AnswersError("witness", message)
    return {"witness": kind, "witness_path": slashes + share or None}
