"""Rules that check whether each component is certified for its Windows Server version."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.schema import Certification
from planner.engine.schema.fields import Version

FACTS = ("CERT-01", "CERT-03", "CERT-04", "CERT-05", "CERT-06", "CERT-25", "STO-ISCSI-15")


@dataclass(frozen=True, slots=True)
class Component:
    """A hardware component that must be certified, and the Windows Server versions it runs with."""

    kind: str
    subject: str
    name: str
    certification: Certification
    versions: tuple[Version, ...]

    @property
    def status(self) -> str:
        """Return the certification status, or ``unknown`` if nobody has checked the catalog."""
        return self.certification.status or "unknown"


@once_per_plan
def components(plan: Plan) -> tuple[Component, ...]:
    """Return every server, NIC, HBA and storage array in the plan.

    A node's components must be certified for that node's version, and an array for the versions of
    all nodes.
    """
    return tuple(_each_component(plan))


def _each_component(plan: Plan) -> Iterator[Component]:
    unstated = Certification()
    for node in plan.nodes:
        versions = (plan.version_of(node),)
        node_path = path("nodes", node.name)
        name = _format_component_name(f"Server {node.name}", node.vendor, node.model)
        yield Component("server", node_path, name, node.certification or unstated, versions)
        for nic in node.nics:
            name = _format_component_name(
                f"{_with_kind('NIC', nic.name)} on {node.name}", nic.model
            )
            subject = path("nodes", node.name, "nics", nic.name)
            yield Component("NIC", subject, name, nic.certification or unstated, versions)
        for hba in node.hbas:
            name = _format_component_name(
                f"{_with_kind('HBA', hba.name)} on {node.name}", hba.model
            )
            subject = path("nodes", node.name, "hbas", hba.name)
            yield Component("HBA", subject, name, hba.certification or unstated, versions)
    in_use = tuple(dict.fromkeys(map(plan.version_of, plan.nodes))) or (plan.windows_server,)
    for array in plan.storage.arrays:
        name = _format_component_name(f"Storage array {array.name}", array.vendor, array.model)
        subject = path("storage", "arrays", array.name)
        yield Component("storage array", subject, name, array.certification or unstated, in_use)


def _with_kind(kind: str, name: str) -> str:
    """Put the kind before a name that does not start with it: "NIC SMB1", but "NIC1"."""
    return name if re.match(rf"{kind}(?![a-z])", name, re.IGNORECASE) else f"{kind} {name}"


def _format_component_name(name: str, *model: str | None) -> str:
    model_name = " ".join(text for text in model if text)
    return f"{name} ({model_name})" if model_name else name


def is_for_another_version(plan: Plan, component: Component) -> bool:
    """Return whether a component was looked up for a version that it does not run with.

    During a rolling upgrade, both the old and the new version are accepted.
    """
    checked_version = component.certification.windows_server
    if checked_version is None:
        return False
    accepted_versions = plan.node_versions if plan.is_upgrading else component.versions
    return checked_version not in accepted_versions


def has_components(plan: Plan) -> bool:
    """Return whether the plan has any node or storage array whose certification can be checked."""
    return bool(plan.nodes or plan.storage.arrays)


@rule(
    Level.UNSUPPORTED,
    title="Component not certified",
    why=(
        "A single component that is not certified for Windows Server makes the entire cluster "
        "unsupported."
    ),
    remedy=(
        "Replace the component with one that is listed in the Windows Server Catalog, or use the "
        "cluster only as a lab."
    ),
    source=source("W-CREQ"),
    more_sources=(source("KB943984"),),
    facts=(*FACTS, "CERT-23", "CERT-27"),
    applies=has_components,
)
def not_certified(plan: Plan) -> Iterator[Problem | Unknown]:
    for component in components(plan):
        if component.status != "not_certified" or is_for_another_version(plan, component):
            continue
        checked_version = component.certification.windows_server
        versions = [checked_version] if checked_version else component.versions
        version_names = join_names([version_name(version) for version in versions])
        yield Problem(component.subject, f"{component.name} is not certified for {version_names}.")


@rule(
    Level.UNSUPPORTED,
    title="Component certified for another Windows Server version",
    why=(
        "Microsoft supports a cluster only if all hardware is certified for the Windows Server "
        "version that it runs."
    ),
    remedy=(
        "Check the Windows Server Catalog to see whether the component is certified for the "
        "version that the nodes run. If it is not listed, replace the component."
    ),
    source=source("W-CREQ"),
    more_sources=(source("KB943984"),),
    source_note=(
        "Sources disagree about Windows Server 2008 R2, for which the older support policy also "
        "names the Windows Server 2008 logo."
    ),
    facts=FACTS,
    applies=has_components,
)
def certified_for_another_version(plan: Plan) -> Iterator[Problem | Unknown]:
    """Ask about each component that was looked up for another version than the one it runs with.

    The catalog may list it for both versions, so this is neither a fault nor a pass. During a
    rolling upgrade, a certification for either version is accepted.
    """
    upgrade_versions = plan.node_versions if plan.is_upgrading else ()
    for component in components(plan):
        certified_version = component.certification.windows_server
        if component.status != "certified" or certified_version in upgrade_versions:
            continue
        if certified_version is None:
            yield Unknown(component.subject, "certification/windows_server")
        elif component.versions != (certified_version,):
            yield Unknown(component.subject, "certification")


@rule(
    Level.UNSUPPORTED,
    title="Certification not checked",
    why="A single uncertified component can make the entire cluster unsupported.",
    remedy=(
        "Look up the component in the Windows Server Catalog for the planned Windows Server "
        "version, and then enter the certification status, the catalog URL and the date of the "
        "check."
    ),
    source=source("W-CREQ"),
    more_sources=(source("KB943984"),),
    facts=(*FACTS, "CERT-07"),
    applies=has_components,
)
def not_looked_up(plan: Plan) -> Iterator[Problem | Unknown]:
    for component in components(plan):
        status = component.status
        is_outdated = status == "not_certified" and is_for_another_version(plan, component)
        if status == "unknown" or is_outdated:
            yield Unknown(component.subject, "certification")


@rule(
    Level.ADVICE,
    title="No evidence of certification",
    why=(
        "Without the Windows Server Catalog listing or the date of the check, you cannot show a "
        "client or a support engineer that a component is certified."
    ),
    remedy="Record each certified component's catalog URL, or the date on which it was checked.",
    source=source("PRACTICE"),
    facts=("CERT-07",),
    applies=has_components,
)
def no_proof(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report one finding that lists all certified components with no catalog URL or check date."""
    without_evidence = [
        component.name
        for component in components(plan)
        if component.status == "certified"
        and not is_for_another_version(plan, component)
        and component.certification.catalog_url is None
        and component.certification.checked_on is None
    ]
    if without_evidence:
        number = pluralize(
            len(without_evidence), "certified component has", "certified components have"
        )
        subject = "nodes" if plan.nodes else "storage/arrays"
        message = f"{number} no catalog URL or verification date: {join_names(without_evidence)}."
        yield Problem(subject, message)
