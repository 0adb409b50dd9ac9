"""Parses the texts of an answer file about the storage and the witness."""

import re
from typing import Any

from planner.core.hardware import split_vendor
from planner.designer.questions.answer_texts import (
    NUMBER,
    ONLY_A_NUMBER,
    SIZE,
    read_amount,
    split_parts,
)
from planner.designer.questions.question import GIB_PER_TB, AnswersError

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
GIB = {"gb": 1e9 / 2**30, "gib": 1, "tb": GIB_PER_TB, "tib": 1024, "pb": 1e15 / 2**30}
COUNTED = re.compile(r"(\d+)\s*(controller|hba port)s?", re.IGNORECASE)
DRIVES = re.compile(rf"(\d+)\s*x\s*({NUMBER})\s*([gt]i?b)(?:\s+drives?)?", re.IGNORECASE)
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
    for part in parts:
        if size := SIZE.fullmatch(part):
            values["usable_gib"] = read_amount(size[1], "storage") * GIB[size[2].lower()]
        elif counted := COUNTED.fullmatch(part):
            is_controller = counted[2].lower() == "controller"
            values["controllers" if is_controller else "hba_ports"] = int(counted[1])
        elif drives := DRIVES.fullmatch(part):
            size_gib = read_amount(drives[2], "storage") * GIB[drives[3].lower()]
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
