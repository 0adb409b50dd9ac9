"""Reads addresses, subnets and domains as people type them, in forms and in answer files.

The message of each ``ValueError`` can follow the field's name or the text.
"""

import re
from ipaddress import ip_address, ip_interface

from planner.engine.schema.fields import normalize_address, normalize_line, normalize_subnet

MASK = re.compile(
    r"(?<=[0-9])[\s/,]+(?:(?:subnet |net)?mask:? ?)?(255(?:\.[0-9]{1,3}){3})\b", re.IGNORECASE
)


def with_prefix_length(text: str) -> str:
    """Rewrite each subnet mask in a text, so that ``10.0.0.0 255.0.0.0`` becomes ``10.0.0.0/8``."""

    def prefix(mask: re.Match[str]) -> str:
        try:
            return f"/{ip_interface(f'0.0.0.0/{mask[1]}').network.prefixlen}"
        except ValueError:
            raise ValueError(f"contains {mask[1]}, which is not a valid subnet mask") from None

    return "/".join(map(str.strip, MASK.sub(prefix, text).split("/")))


def read_subnet(text: str) -> str:
    return normalize_subnet(with_prefix_length(text))


def read_address(text: str) -> str:
    """Parse an IP address, ignoring any prefix length or subnet mask after it."""
    return normalize_address(re.sub(r"(?<=\w)(\s*/\s*[0-9.]+|\s+255[0-9.]+)$", "", text))


def split_addresses(text: str) -> list[str]:
    """Split a list such as "10.0.0.5, 10.0.0.6 and 10.0.0.7"."""
    entries = re.split(r"\s+/\s+|[\s,;&]+", text)
    return [entry for entry in entries if entry.casefold() not in ("", "and")]


def read_dns_server(text: str) -> str:
    address = ip_address(normalize_address(text))
    is_unassignable = address.version == 4 and (address.is_reserved or address.packed[0] == 0)
    if is_unassignable or address.is_unspecified or address.is_multicast:
        raise ValueError("cannot belong to a server. Enter the DNS server's own address")
    return str(address)


def read_domain(text: str) -> str:
    """Refuse an address in place of a name. No top-level domain is a number (RFC 3696)."""
    name = normalize_line(text)
    if re.search(r"\.[0-9]+(?:\.|/[0-9]+)?$|:.*:", name):
        raise ValueError("looks like an IP address. Enter a DNS name, such as corp.contoso.com")
    return name
