"""Hardware models for the library, and access to the plan components that have a model.

A model is independent of any plan and holds the values that all devices of that model share.
"""

from __future__ import annotations

import datetime
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.schema import Certification, Hba, Nic, Node, Processor, StorageArray
from planner.engine.schema.field_info import fields_with
from planner.engine.schema.fields import Version

MAX_NAME_LENGTH = 200  # characters
VENDOR = re.compile(  # of servers and storage
    r"(Acer|ASRock(?: Rack)?|ASUS|Atos|Bluechip|Buffalo|Cisco|DataCore|DataON|DDN"
    r"|Dell(?: ?EMC| Technologies| Inc\.?)?|Dot Hill|EMC|Fsas(?: Technologies)?|Fujitsu|Gigabyte"
    r"|H3C|Hewlett[ -]Packard(?: Enterprise)?|Hitachi(?: Vantara)?|HPE?|Huawei|IBM|Infinidat"
    r"|Infortrend|Inspur|Intel|iXsystems|Lenovo|Microsoft|NEC|NetApp|Nexsan|Nimble(?: Storage)?"
    r"|Nutanix|Open-E|Oracle|Promise|Pure(?: Storage)?|QCT|QNAP|QSAN|Quanta|Seagate|StarWind"
    r"|StorMagic|Super ?micro|Synology|Thomas[ -]Krenn|Tintri|Tyan|Western Digital|Wortmann"
    r"|xFusion) (.+)",
    re.IGNORECASE,
)

# Fields of a model; the others belong to one device, or are chosen for each plan.
FIELDS: dict[type, tuple[str, ...]] = {
    kind: fields_with(kind, "in_library") for kind in (Node, Nic, Hba, StorageArray)
}
PORTS: dict[type, str] = {Nic: "nics", Hba: "hbas"}  # the list of a node that holds each kind
# The class of a part, the name of its node or array, and the name of its port ("" if it has none).
HardwareKey = tuple[type, str, str]


@dataclass(frozen=True, slots=True)
class HardwareModel:
    """A hardware model: the values in ``FIELDS`` and its Windows Server Catalog results.

    There is at most one certification for each Windows Server version.
    """

    part: Any
    certifications: tuple[Certification, ...] = ()

    def get_certification(self, version: str | None) -> Certification | None:
        for certification in self.certifications:
            if certification.windows_server == version:
                return certification
        return None

    def without_notes(self) -> HardwareModel:
        """Return the model without its certification notes, which might name a client."""
        return replace(
            self,
            certifications=tuple(
                replace(certification, note=None) for certification in self.certifications
            ),
        )

    def with_certification(self, new: Certification) -> HardwareModel:
        """Return the model with a Windows Server Catalog certification added.

        If the model already has one for that Windows Server version, the more recently checked one
        is kept.
        """
        old = self.get_certification(new.windows_server)
        if old and (old.checked_on or "") > (new.checked_on or ""):
            return self
        others = [
            certification for certification in self.certifications if certification is not old
        ]
        certifications = sorted(
            [*others, new], key=lambda certification: _version_order(certification.windows_server)
        )
        return replace(self, certifications=tuple(certifications))


def _version_order(version: str | None) -> tuple[int, str]:
    return int((version or "0")[:4]), version or ""


def is_stale(certification: Certification, today: datetime.date, days: int) -> bool:
    """Return whether a catalog lookup is more than ``days`` days old or has no date."""
    if certification.checked_on is None:
        return True
    return (today - datetime.date.fromisoformat(certification.checked_on)).days > days


def model_name(part: Any) -> str:
    """Return a component's vendor and model as one name, or "" if the model is not set."""
    vendor = getattr(part, "vendor", None) or ""
    model = part.model or ""
    if not model or model.casefold().startswith(vendor.casefold()):
        return model
    return f"{vendor} {model}"


def split_vendor(text: str) -> tuple[str | None, str | None]:
    """Split a device name into vendor and model. Only a known vendor is split off."""
    text = " ".join(text.split())
    match = VENDOR.fullmatch(text)
    return (match[1], match[2]) if match else (None, text or None)


def model_of(part: Any) -> HardwareModel:
    """Extract the hardware model from a plan component, including its certification if any."""
    kind = type(part)
    bare = kind(name=model_name(part), **{name: getattr(part, name) for name in FIELDS[kind]})
    certification = part.certification
    has_status = certification is not None and certification.status not in (None, "unknown")
    return HardwareModel(bare, (certification,) if has_status else ())


def with_model(part: Any, model: HardwareModel, version: str | None) -> Any:
    """Return the plan component ``part`` with the values of a hardware model filled in.

    Fields that the model does not set keep their value. The component also gets the model's
    certification for the Windows Server ``version``.
    """
    bare = replace(_overlay_fields(part, model.part, FIELDS[type(part)]), name=part.name)
    return replace(bare, certification=model.get_certification(version))


def _overlay_fields(old: Any, new: Any, names: Iterable[str]) -> Any:
    changes = {}
    for name in names:
        value = getattr(new, name)
        if is_dataclass(value):
            changes[name] = _overlay_fields(
                getattr(old, name), value, (field.name for field in fields(value))
            )
        elif value is not None:
            changes[name] = value
    return replace(old, **changes)


def keyed_parts(plan: Plan) -> Iterator[tuple[HardwareKey, Any, Version]]:
    """Yield each component with its key and the Windows Server version that it must support."""
    for node in plan.nodes:
        version = plan.version_of(node)
        yield (Node, node.name, ""), node, version
        yield (Processor, node.name, ""), node.processor, version
        yield from (((Nic, node.name, nic.name), nic, version) for nic in node.nics)
        yield from (((Hba, node.name, hba.name), hba, version) for hba in node.hbas)
    # An array serves all nodes. If none runs the plan's version, their newest one counts.
    in_use = plan.node_versions
    version = plan.windows_server if plan.windows_server in in_use else in_use[-1]
    yield from (((StorageArray, array.name, ""), array, version) for array in plan.storage.arrays)


def change_parts(plan: Plan, change: Callable[[HardwareKey, Any], Any]) -> Plan:
    """Replace each server, processor, NIC, HBA and array with ``change(its key, component)``."""

    def change_node(node: Node) -> Node:
        new: Node = change((Node, node.name, ""), node)
        return replace(
            new,
            processor=change((Processor, node.name, ""), new.processor),
            nics=tuple(change((Nic, node.name, nic.name), nic) for nic in node.nics),
            hbas=tuple(change((Hba, node.name, hba.name), hba) for hba in node.hbas),
        )

    arrays = tuple(change((StorageArray, array.name, ""), array) for array in plan.storage.arrays)
    nodes = tuple(map(change_node, plan.nodes))
    return replace(plan, nodes=nodes, storage=replace(plan.storage, arrays=arrays))
