"""Converts sizes, firmware types, addresses and VLANs from other platforms to plan values."""

import math
import re
from ipaddress import IPv4Address, ip_interface
from typing import Any

from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.importers.column_headers import plain_header
from planner.engine.importers.vms.inventory import Trait

STEP_MIB = 128  # a multiple of the 2 MiB that Hyper-V needs; at most 3 decimals in GiB
MIB_PER_GIB = 1024
LAST_VLAN = 4094
MAX_GUEST_EXCESS = 0.1  # of the virtual disks
MEMORY_SHARES = {
    "memory_percent": "memory_gib",
    "memory_95_percent": "memory_95_gib",
    "peak_memory_percent": "peak_memory_gib",
}

_IS_32_BIT = re.compile(r"\b32[- ]?bit|\bx86\b(?!-?64)", re.IGNORECASE)


def memory_gib(mib: int | None, remarks: list[str]) -> float | None:
    """Convert a VM's memory from MiB to GiB, rounding up to a multiple of 128 MiB.

    Any rounding is noted in ``remarks``. Return None if the size is 0 or missing.
    """
    if not mib:
        return None
    steps = math.ceil(mib / STEP_MIB)
    gib = steps * STEP_MIB / MIB_PER_GIB
    if steps * STEP_MIB != mib:
        remarks.append(f"Memory was rounded up from {mib:,} MiB to {gib:g} GiB")
    return gib


def larger_memory(
    startup_gib: float | None, assigned_gib: float | None, remarks: list[str]
) -> float | None:
    """Return the memory that a VM needs, which Dynamic Memory may have raised since startup."""
    if not startup_gib or not assigned_gib or assigned_gib <= startup_gib:
        return startup_gib or assigned_gib
    remarks.append(
        f"The assigned memory ({assigned_gib:g} GiB) was used because it exceeds the "
        f"{startup_gib:g} GiB at startup"
    )
    return assigned_gib


def use_in_gib(use: dict[str, Any], memory_gib: float | None) -> dict[str, Any] | None:
    """Return utilization data with memory percentages converted to GiB, or None if it is empty."""
    measurements = {field: value for field, value in use.items() if value is not None}
    for share, field in MEMORY_SHARES.items():
        percent = measurements.pop(share, None)
        if percent is not None and memory_gib:
            measurements.setdefault(field, round(memory_gib * percent / 100, 3))
    return measurements or None


def disk_gib(mib: int | None, name: str, remarks: list[str]) -> float | None:
    """Convert the size of the disk ``name`` from MiB to GiB, rounding up to an integer.

    Any rounding is noted in ``remarks``. Return None if the size is 0 or missing.
    """
    if not mib:
        return None
    gib = math.ceil(mib / MIB_PER_GIB)
    if gib * MIB_PER_GIB != mib:
        remarks.append(f"{name} was rounded up from {mib:,} MiB to {gib:,} GiB")
    return gib


def generation(firmware: str, guest_os: str) -> int | None:
    """Return the Hyper-V VM generation for a firmware type and guest OS, or None if unknown.

    EFI with a 64-bit guest is generation 2. BIOS, or EFI with a 32-bit guest, is generation 1.
    """
    firmware = firmware.casefold()
    if firmware == "bios" or (firmware == "efi" and _IS_32_BIT.search(guest_os)):
        return 1
    return 2 if firmware == "efi" and guest_os else None


def boot_traits(firmware: str, guest_os: str) -> list[Trait]:
    """Return the migration trait ``efi_with_32_bits`` for a 32-bit EFI guest, otherwise [].

    Such a guest cannot boot unchanged in either a generation 1 or a generation 2 Hyper-V VM.
    """
    has_efi = firmware.casefold() in ("efi", "uefi")
    return ["efi_with_32_bits"] if has_efi and _IS_32_BIT.search(guest_os) else []


def single_address(text: str) -> str:
    """Return the IP address in a text, or "" unless it contains exactly one usable address.

    A prefix length or subnet mask after the address is ignored.
    """
    addresses = []
    for word in re.split(r"[,;\s]+", text):
        try:
            address = ip_interface(word).ip if "/" in word or ":" in word else IPv4Address(word)
        except ValueError:
            continue
        is_mask = word.startswith("255.")
        if not (is_mask or address.is_link_local or address.is_loopback or address.is_unspecified):
            addresses.append(str(address))
    return addresses[0] if len(addresses) == 1 else ""


def disks_from_total(number: int | None, mib: int | None, remarks: list[str]) -> dict[str, Any]:
    """Return a VM's disk values, given only its ``number`` of disks and their total ``mib``.

    The dict has "disks" if there is exactly one disk, and otherwise the total as "together_gib". It
    is empty if the size is unknown. Any rounding is noted in ``remarks``.
    """
    size = disk_gib(mib, "Total disk size", remarks)
    if number == 1 and size:
        return {"disks": [{"name": "Hard disk 1", "size_gib": size}]}
    return {"together_gib": size} if size else {}


def guest_size_remarks(vm: dict[str, Any], guest_mib: int | None) -> list[str]:
    """Point out storage that only the guest knows. Linux lists some mounts more than once."""
    if not guest_mib or not parse_guest_os(vm["guest_os"]).is_windows:
        return []
    disks_gib = vm.get("together_gib") or sum(disk["size_gib"] or 0 for disk in vm.get("disks", ()))
    guest_gib = guest_mib / MIB_PER_GIB
    if not disks_gib or guest_gib - disks_gib <= MAX_GUEST_EXCESS * disks_gib:
        return []
    return [
        f"The guest reports {guest_gib:,.0f} GiB, but its virtual disks have {disks_gib:,.0f} GiB. "
        "The difference, such as iSCSI storage inside the guest, is not included"
    ]


def single_vlan(text: str) -> int | None:
    """Parse a single VLAN ID, returning 0 for untagged and None for blank, a range or a trunk."""
    if plain_header(text) in ("untagged", "native", "ungetaggt"):
        return 0
    name_match = re.fullmatch(r".+\(([0-9]{1,4})\)", text)  # NetBox: "Management (110)"
    match = name_match or re.fullmatch(r"(?:vlan[-_ ]?)?([0-9]{1,4})(?:\.0)?", text, re.IGNORECASE)
    return int(match[1]) if match and int(match[1]) <= LAST_VLAN else None
