"""Groups the VMs of a proposal's option by the work that they need before their migration."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.offers.clusters import clusters_of
from planner.engine.rules.checks.vms.guest_systems import is_unlisted_linux
from planner.engine.vm_moves.obstacles import ASK, OBSTACLES, WORK_FIRST, Obstacle, ObstacleLevel

UNLISTED_LINUX = Obstacle(
    WORK_FIRST,
    "Guest OS not on Microsoft's list for Hyper-V",
    "Upgrade the guest OS, or test it on Hyper-V and accept that it may not be supported.",
)
# These are resolved on the new VM or by the migration itself. All others change the source VM.
PROVIDER_ISSUES = ("secure_boot", "static_mac")


class MigrationIssue(NamedTuple):
    obstacle: Obstacle
    vms: tuple[str, ...]

    @property
    def is_client_duty(self) -> bool:
        return all(self.obstacle != OBSTACLES[key] for key in PROVIDER_ISSUES)


@once_per_plan
def migration_issues(option: Plan) -> tuple[MigrationIssue, ...]:
    """Return the most severe and most frequent issues first. Each unsupported guest OS is one."""
    clusters = (plan for _, plan in clusters_of(option) if plan.moves_from_hosts)
    names_by_obstacle = by_key(pair for plan in clusters for pair in _obstacles(plan))
    issues = [MigrationIssue(found, tuple(names)) for found, names in names_by_obstacle.items()]
    levels = list(ObstacleLevel)
    issues.sort(key=lambda issue: (levels.index(issue.obstacle.level), -len(issue.vms)))
    return tuple(issues)


def _obstacles(plan: Plan) -> Iterator[tuple[Obstacle, str]]:
    for move in host_moves(plan):
        name = move.member.name
        guest_os = vm_instances(plan)[name].vm.guest_os or ""
        for key in move.member.issues:
            obstacle = OBSTACLES[key]
            if key == "old_guest":
                obstacle = _for_guest(obstacle, guest_os)
            elif key == "not_windows" and is_unlisted_linux(parse_guest_os(guest_os)):
                obstacle = _for_guest(UNLISTED_LINUX, guest_os)
            if obstacle.level is not ASK and key != "physical":  # Converting it is the job.
                yield obstacle, name


def _for_guest(obstacle: Obstacle, guest_os: str) -> Obstacle:
    name = guest_os.removesuffix(" (32-bit)").removesuffix(" (64-bit)")
    return replace(obstacle, title=f"{obstacle.title} ({name.removeprefix('Microsoft ')})")
