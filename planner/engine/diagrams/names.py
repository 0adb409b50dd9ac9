"""Shortens IP addresses and names, so that they fit into diagram labels."""

import ipaddress
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

FULL, HOST_PART = 0, 1  # address styles, as indexes into the result of ``address_spellings``


class Spelling(NamedTuple):
    """One way to write one or more IP addresses."""

    text: str
    is_short: bool = False  # an address is reduced to its host part


def join_spellings(parts: Sequence[Spelling], between: str = ", ") -> Spelling:
    return Spelling(between.join(part.text for part in parts), any(part.is_short for part in parts))


def spelling_in(spellings: Sequence[Spelling], style: int) -> Spelling:
    """Return the spelling in the given style, or the only one if there is no shorter form."""
    return spellings[style] if style < len(spellings) else spellings[-1]


def address_spellings(
    addresses: tuple[str | None, ...], subnet: str | None
) -> tuple[Spelling, ...]:
    """Return alternative labels for the IP addresses at one connection, longest first.

    For example: "10.0.0.1 to .4", ".1 to .4" and "4 addresses". The result is empty if no address
    is set.
    """
    assigned = tuple(address for address in addresses if address)
    if not assigned:
        return ()
    if len(assigned) < len(addresses):
        return (Spelling(f"{len(assigned)} of {len(addresses)} addresses"),)
    count = Spelling(f"{len(assigned)} addresses")
    is_range = _consecutive(assigned)
    if len(assigned) > 3 and not is_range:
        return (count,)

    shown_addresses = (assigned[0], assigned[-1]) if is_range else assigned
    separator = " to " if is_range else ", "
    host_parts = [_short_spelling(address, subnet) for address in shown_addresses]
    full = join_spellings((Spelling(assigned[0]), *host_parts[1:]), separator)
    short = join_spellings(host_parts, separator)
    if len(assigned) > 1:
        return full, short, count
    return (full, short) if short.is_short else (full,)


def _short_spelling(address: str, subnet: str | None) -> Spelling:
    text = host_part(address, subnet)
    return Spelling(text, is_short=text != address)


@lru_cache(maxsize=4096)
def host_part(address: str, subnet: str | None) -> str:
    """Return the host part of an IP address, such as ``.21``.

    Return the full address if it cannot be shortened.
    """
    if subnet is None:
        return address
    try:
        ip = ipaddress.ip_address(address)
        network = ipaddress.ip_network(subnet)
    except ValueError:
        return address
    if ip not in network:
        return address
    if ip.version == 4:
        prefix_octets = network.prefixlen // 8
        host_octets = address.split(".")[prefix_octets:]
        return "." + ".".join(host_octets) if 0 < prefix_octets < 4 else address
    host = int(ip) & int(network.hostmask)
    is_last_group = host < 0x10000 and network.prefixlen <= 112  # An IPv6 group has 16 bits.
    return f"\u2026:{host:x}" if is_last_group else address


def _consecutive(addresses: tuple[str, ...]) -> bool:
    if len(addresses) < 2:
        return False
    try:
        numbers = [int(ipaddress.ip_address(address)) for address in addresses]
    except ValueError:
        return False
    return numbers == list(range(numbers[0], numbers[0] + len(numbers)))


def common_start(names: Sequence[str]) -> str:
    """Return the longest prefix that all names share."""
    prefix = names[0] if names else ""
    while not all(name.startswith(prefix) for name in names):
        prefix = prefix[:-1]
    return prefix
