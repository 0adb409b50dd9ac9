"""Recognizes VMware's own appliances and the backup server by their names and guest systems."""

import re

VMWARE_OWN = re.compile(
    r"vcenter|vcsa|nsx|vrops|vrli|hcx|vsphere|(?:psc|srm|vum|vra)[-_]?\d", re.IGNORECASE
)
VCENTER = re.compile(r"(?:vcenter|vcsa)[-_ ]?\d*", re.IGNORECASE)
BACKUP = re.compile(r"backup|veeam|commvault|avamar|nakivo|rubrik|cohesity", re.IGNORECASE)
WITH_VMWARE = "Retired with VMware"


def is_appliance(name: str, guest_os: str | None) -> bool:
    """Return whether there is enough evidence to delete a VM instead of migrating it."""
    return bool(VCENTER.fullmatch(name)) or (_has_product_word(name) and _is_photon(guest_os))


def may_be_appliance(name: str, guest_os: str | None) -> bool:
    return has_appliance_name(name) or _is_photon(guest_os)


def may_be_vcenter(name: str, guest_os: str | None) -> bool:
    return bool(VCENTER.fullmatch(name) or (VCENTER.search(name) and _is_photon(guest_os)))


def has_appliance_name(name: str) -> bool:
    """Accept SAP-SRM01 and PRODVCSA01, but not DNSX01."""
    match = _product_in(name)
    return match is not None and (bool(VCENTER.match(match[0])) or _has_product_word(name))


def _has_product_word(name: str) -> bool:
    match = _product_in(name)
    return match is not None and not name[: match.start()][-1:].isalpha()


def _product_in(name: str) -> re.Match[str] | None:
    match = VMWARE_OWN.search(name)
    return match if match and not BACKUP.search(name) else None


def _is_photon(guest_os: str | None) -> bool:
    return "photon" in (guest_os or "").casefold()
