"""Parses the texts of an answer file about the storage and the witness."""

import re
from typing import Any, get_args

from planner.engine.core.hardware.components import split_vendor
from planner.engine.core.text.formatting import choice
from planner.engine.core.text.quantities import (
    CAPACITY,
    CONNECTORS,
    DRIVE_SIZE,
    PER_NODE,
    in_terabytes,
)
from planner.engine.designer.questions.addresses import name_key
from planner.engine.designer.questions.answer_texts import (
    COUNT,
    ONLY_A_NUMBER,
    SIZE,
    WITH_UNIT,
    read_count,
    split_parts,
)
from planner.engine.designer.questions.answer_values import Fallback, ValueReader
from planner.engine.designer.questions.descriptions import (
    BYTES,
    FIGURES,
    NAME,
    details_pattern,
    is_model_name,
    is_plain_wording,
    names_a_product,
    split_phrases,
    trim,
)
from planner.engine.designer.questions.pool import MEDIA, Cache
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.storage import POOL
from planner.engine.sizing.pool import Resiliency

STORAGE_TYPE = details_pattern(
    iscsi=r"iscsi(?: san)?",
    fibre_channel=r"(?:fc|fib(?:re|er)[ _-]?channel(?: \(fc\))?)(?: san)?",
    sas=r"(?:shared )?sas",
    smb=r"smb(?: ?3(?:\.[01x]){0,2}(?![.,]\d| ?[gtp]i?b))?",
    storage_spaces_direct=r"s2d|storage[ _]spaces[ _]direct(?: \(s2d\))?",
)
ANSWER_BY_COUNTED_NOUN = {
    "controller": "controllers",
    "hba port": "hba_ports",
    "hba card": "hba_cards",
    "fabric": "fabrics",
}
COUNT_AND_NOUN = re.compile(
    rf"({COUNT})[\s-]*((?a:{'|'.join(ANSWER_BY_COUNTED_NOUN)}))s?", re.IGNORECASE
)
SPEED = re.compile(  # not GB
    r"(?:\d{1,2}\s*Gb|(?:\d{1,2}|[124]00)\s*G(?:bE|bps|b/s|bit/s|FC)?)"
    rf"(?i: ?(?:{CONNECTORS}|sas|fc|iscsi))?"
)
DIRECT = ("direct", "directattached", "switchless", "backtoback")
DRIVES = re.compile(  # "6 x 3.84 TB SSD" or "cache 2 x 1.6 TB NVMe"
    rf"(?:(?:cache|capacity)\s+)?(?P<count>\d{{1,9}})\s*x\s*(?P<size>{WITH_UNIT})"
    r"(?:\s+(?:nvme|sas|sata|ssd|hdd|cache|capacity|drive)s?)*",
    re.IGNORECASE,
)
SPINDLE = r"(?:7[.,]2|10|15)k(?: rpm)?|\d{4,5} ?rpm|nl-?sas"
DRIVE_WORD = (
    rf"(?:nvme|sas|sata|ssd|hdd|cache|capacity|drive|disk)s?|{SPINDLE}|{PER_NODE}|u\.[23]|[sl]ff"
    r"|mixed[ -]use|(?:read|write)[ -]intensive|hot[ -]plug|512[en]|(?:6|12|24) ?g(?:bps|b/s)?"
)
SAS_DRIVES = re.compile(
    rf"(?:{SPINDLE}) sas|nl[ -]sas|sas[ /-](?:{SPINDLE}|ssd|hdd|sata|drive|disk)", re.IGNORECASE
)
FULL_SIZE = rf"{FIGURES} ?[gtp]{BYTES}"
DETAILS = details_pattern(  # those that are also recognized among other words
    drives=(
        rf"(?:(?:{DRIVE_WORD}):? ){{0,4}}[1-9]\d? ?[x*] ?{FULL_SIZE}(?: [(\[]?(?:{DRIVE_WORD}))*"
    ),
    capacity=rf"(?!\d\d? ?g)(?:usable:? )?{FULL_SIZE}(?: \(?(?:usable|net|capacity))*",
    controllers=r"(?:one|single|1|two|dual|2)[ -]controllers?",
    resiliency=r"(?:(?:nested )?(?:2|two)|3|three)[ -]?way[ -]mirror(?:ing)?",
    direct=r"(?:no|without(?: an?)?) (?:(?:storage|san|iscsi|fc) )?switch(?:es)?",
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
USED_ONLY_BY = {  # Other storage types ignore these answers, with a warning.
    **ONLY_FOR,
    "drives": (POOL,),
    "hba_ports": ("fibre_channel", "sas"),
    "controllers": (*ARRAYS, "smb"),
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
    storage_type, type_name, parts = _split_type(text)
    descriptions = []
    values: dict[str, Any] = {"storage": storage_type}
    reader = ValueReader("storage")
    for part in parts:
        if SPEED.fullmatch(part):
            continue  # A link speed is no answer, and must not be taken for a capacity.
        if detail := _parse_detail(part, reader):
            if not _applies_to(storage_type, detail):
                raise AnswersError("storage", f"“{part}” does not apply to {type_name}. Remove it.")
            _check_one_capacity_tier(values, detail)
            _add_detail(values, detail, part, reader)
            for name, value in detail.items():
                if values.get(name, value) != value:  # The earlier value may be impossible.
                    warning = reader.contradiction(part)
                    reader.fallbacks[name] = Fallback("storage", text, detail, warning)
        else:
            descriptions.append(part)
    for part in descriptions:  # A detail by itself takes precedence over one among other words.
        _read_description(part, values, reader)
    _complete_media(values, reader)
    if question := question_about_type(values.get("array_model") or "", storage_type):
        reader.warn(f"{question}.")
    return reader.answers(**values)


def question_about_type(model: str, storage_type: str | None) -> str:
    """Ask which type is meant if an array's model names only other ones, or else return ""."""
    types = [str(match.lastgroup) for match in STORAGE_TYPE.finditer(SAS_DRIVES.sub("", model))]
    array_types = [named_type for named_type in types if named_type in ARRAYS]
    if storage_type not in ARRAYS or storage_type in types or not array_types:
        return ""
    named, selected = (choice(kind, "Storage.type") for kind in (array_types[0], storage_type))
    return (
        f"This model is for {named}, but the storage type is {selected}. Which do you mean? "
        "Change the type or the model"
    )


def _split_type(text: str) -> tuple[str, str, list[str]]:
    """Return the storage type, its name in the text, and the other parts of the text."""
    type_text, *parts = split_parts(text) or [text]
    type_match = STORAGE_TYPE.match(type_text)
    if type_match is None:
        message = (
            f"“{type_text}” is not a recognized storage type. Start the answer with iSCSI, FC, "
            "SAS, SMB or S2D."
        )
        raise AnswersError("storage", message)
    if rest := trim(type_text[type_match.end() :]):
        parts.insert(0, rest)
    return str(type_match.lastgroup), type_match[0], parts


def _complete_media(values: dict[str, Any], reader: ValueReader) -> None:
    if "drive_bus" in values and "drive_media" not in values:
        values["drive_media"] = "ssd"
        reader.warn(
            f"The “{values['drive_bus'].upper()}” drives were read as SSDs. Add “SSD” or “HDD”."
        )


def _add_detail(
    values: dict[str, Any], detail: dict[str, Any], text: str, reader: ValueReader
) -> None:
    if all(values["storage"] in USED_ONLY_BY[name] for name in detail if name in USED_ONLY_BY):
        reader.add(values, detail, text)
    else:
        reader.warn(f"“{text}” was not used, because it does not apply to this storage type.")


def _read_description(part: str, values: dict[str, Any], reader: ValueReader) -> None:
    """Add the model and the details in a text such as "Dell ME5024 (4 TB)" to the ``values``."""
    phrases = split_phrases(part, DETAILS)
    names = [text for kind, text in phrases if kind == NAME and not SPEED.fullmatch(text)]
    unread_names = [name for name in names if not _read_model(name, part, values)]
    if unread_names:
        message = (
            f"“{part}” was not fully understood. Give the usable size as in "
            f"“{STORAGE_EXAMPLES[values['storage']]}”. Other details include “direct”, "
            "“1 controller” and “6 x 3.84 TB SSD”."
        )
        if ONLY_A_NUMBER.fullmatch(part):
            raise AnswersError("storage", message)
        reader.warn(message)
    for kind, text in phrases:
        # Unread words can change the meaning, as in "40 TB raw" or "no switch redundancy".
        if kind == NAME or (kind in ("capacity", "direct") and unread_names):
            continue
        detail = _parse_phrase(kind, text, reader)
        new_names = [name for name in detail if name not in values]
        _add_detail(values, detail, text, reader)
        if added_names := [name for name in new_names if name in values]:
            reader.fallbacks[added_names[0]] = Fallback("storage", text, dict.fromkeys(added_names))


def _read_model(name: str, part: str, values: dict[str, Any]) -> bool:
    """Take a name as the array's model, and return whether that accounts for it."""
    if values["storage"] == POOL or "array_model" in values or ONLY_A_NUMBER.fullmatch(name):
        return False
    if not (names_a_product(name) or (part.startswith(name) and is_model_name(name))):
        return False
    values["array_vendor"], values["array_model"] = split_vendor(name)
    return is_model_name(name) and not is_plain_wording(name)


def _parse_phrase(kind: str, text: str, reader: ValueReader) -> dict[str, Any]:
    if kind == "resiliency":
        words = text.lower().replace("2", "two").replace("3", "three").removesuffix("ing")
        return _parse_detail(words, reader)
    if kind == "direct":
        return PHRASES["direct"]
    if kind == "controllers":
        return _parse_detail(text, reader)
    if kind == "capacity":
        return {"usable_gib": reader.detail(in_terabytes(CAPACITY), re.sub(r"^\D+", "", text))}
    count, size = re.findall(rf"(?i)(\d+) ?[x*] ?({FULL_SIZE})", text)[0]
    size_gib = reader.detail(in_terabytes(DRIVE_SIZE), size)
    return _drive_answers(text, int(count), size_gib, reader) if size_gib else {}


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
        return {ANSWER_BY_COUNTED_NOUN[noun]: read_count(count)}
    if match := DRIVES.fullmatch(text):
        size_gib = reader.amount(in_terabytes(DRIVE_SIZE), match["size"])
        return _drive_answers(text, int(match["count"]), size_gib, reader)
    if match := SUBNETS.fullmatch(text):
        return {"single_subnet": bool(match["single"])}
    if STANDBY.fullmatch(text):
        return {"standby": True}
    return PHRASES.get(name_key(text), {})


def _drive_answers(text: str, count: int, size_gib: float, reader: ValueReader) -> dict[str, Any]:
    description = re.sub(SPINDLE, r"\g<0> hdd", text.lower())
    media = next((name for name in MEDIA if name in description), None)
    buses = [name for name in ("nvme", "sata", "sas") if name in description]
    if media and (len(buses) > 1 or ("hdd" in description and media != "hdd")):
        reader.warn(f"“{text}” was read as {MEDIA[media]} drives. Give only one type of drive.")
    bus = buses[0] if buses and media != "nvme" else None
    if "cache" in description:
        return {"cache": Cache(count, size_gib, media or ("ssd" if bus else "nvme"), bus)}
    answers = {"drives": (count, size_gib), "drive_bus": bus}
    return {**answers, "drive_media": media} if media else answers


def witness(text: str) -> dict[str, Any]:
    """Parse the witness type and the path of a file share. A path alone implies the type."""
    type_text, backslashes, share = text.partition("\\\\")
    if match := WITNESS.fullmatch(type_text):
        kind = (match[1] or "file share").lower().replace(" ", "_")
        if kind == "file_share" or not share:
            return {"witness": kind, "witness_path": (backslashes + share) or None}
    message = r"Enter disk, cloud, none, or a file share as in “file share \\server\share”."
    raise AnswersError("witness", message)
