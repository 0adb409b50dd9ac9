"""What the client prepares at the recovery site and for a second copy of the backups."""

from collections.abc import Iterator

from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.backup import sold_protection
from planner.engine.documents.build_steps.workload.replica_steps import (
    CERTIFICATES,
    replica_link_speeds,
    replica_vlans,
)
from planner.engine.documents.deal.recovery_host import recovery_host, required_system
from planner.engine.documents.prerequisites.model import Prerequisite, ask_for, need


def recovery_site(plan: Plan, dates: ProjectDates | None) -> Iterator[Prerequisite]:
    has_domain = plan.directory.mode != "workgroup"
    speeds = replica_link_speeds(plan)
    yield need(
        "The recovery site is ready for the Hyper-V replicas",
        _host(plan, dates),
        "The site also needs its own domain controller and DNS server." if has_domain else "",
        f"The plan assumes {speeds} of bandwidth between the sites." if speeds else "",
        f"Allow TCP {80 if has_domain else 443} between the sites in both directions.",
        "Reserve a name and an IP address for this cluster's Hyper-V Replica Broker, and for one "
        "at the recovery site unless that has only a single host.",
    )
    vlans = and_list(map(str, replica_vlans(plan)))
    yield need(
        "The recovery host's switch ports carry the networks for the replicas",
        f"VLANs in production: {vlans}." if vlans else "",
        ask_for("VLANs there"),
        ask_for("Host's name and IP address"),
    )
    if not has_domain:
        yield need("Replication certificates have been issued", *CERTIFICATES)


def _host(plan: Plan, dates: ProjectDates | None) -> str:
    system = required_system(plan)
    if dates and "recovery_host" in (dates.sold or ()):
        return (
            "The site needs space, power and network ports for the recovery host that we supply, "
            f"which runs {system}."
        )
    host = recovery_host(plan)
    size = host.size if host else "enough memory and storage for them"
    return f"The client provides a Hyper-V host or cluster with {system} and {size}."


def second_copy_site(plan: Plan) -> Iterator[Prerequisite]:
    if site := sold_protection(plan).copy_site:
        yield need(
            f"The second backup server has space, power and a network link at {site}",
            ask_for("IP address"),
        )
