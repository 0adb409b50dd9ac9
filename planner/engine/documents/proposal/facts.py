"""Language-independent figures for a proposal, derived from the analyses of a plan."""

import datetime
import math
from collections import Counter
from dataclasses import KW_ONLY, dataclass, replace
from functools import cached_property
from typing import NamedTuple

from planner.engine.analysis.capacity.usable_storage import usable_storage_gib
from planner.engine.analysis.failures import FailureResult
from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, OUTAGE
from planner.engine.analysis.failures.identical_components import group_components
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.analysis.placement.processors import processor_mismatches
from planner.engine.analysis.placement.site_loss import SiteLoss, worst_site_loss
from planner.engine.core.dates.lifecycle import SUPPORT, versions_after
from planner.engine.core.editing.assumptions import assumed_places, has_assumed_growth
from planner.engine.core.paths import path
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.guessed_hardware import SIZES, Topic, guessed_topics
from planner.engine.core.workload.vms import disks_by_volume, total_load
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.proposal.failure_lines import (
    FailureLine,
    failure_lines,
    with_assumed_feeds,
)
from planner.engine.documents.proposal.failures import (
    SUBJECTS,
    Outcome,
    open_places,
    restarts_need_moves,
    server_failure,
    server_outcome,
)
from planner.engine.documents.proposal.headroom import (
    ClusterLoad,
    Shortage,
    cluster_loads,
    storage_shortage,
)
from planner.engine.rules import Level, Report
from planner.engine.rules.base import Rule
from planner.engine.schema import Certification, Vm
from planner.engine.schema.fields import Version

COMPONENTS = frozenset({"connection", "switch", "power", "controller", "drive", "server"})
UNMET_REQUIREMENT_RULE = "requirements.missed"
YEARS_TOLERANCE = 0.05  # tolerance in years, because growth is rounded to a whole percent
MAX_GROWTH_YEARS = 20  # A negligible yearly growth would give any number of years, even infinity.


class LoadedServer(NamedTuple):
    """The number of VMs on one server after a server in the cluster has failed.

    ``own`` counts the VMs that normally run on it, and ``arrived`` those that it took over.
    ``failed`` marks the server that failed.
    """

    own: int
    arrived: int = 0
    failed: bool = False


@dataclass(frozen=True)
class Facts:
    """The figures about one plan that a proposal presents to the buyer.

    ``report`` is the result of checking the plan on the date ``today``. ``done_on`` is the
    project's planned completion date. ``baseline`` holds the figures for the plan's baseline.
    ``described`` replaces the report's eased plan. ``eases_guesses`` is False in a proposal
    that version 1.6.0 or earlier published. Up to 1.7.0, a proposal ``states_volumes`` instead of
    the usable capacity, and compares options at their own growth.
    """

    plan: Plan
    report: Report
    today: datetime.date
    done_on: datetime.date
    _: KW_ONLY
    described: Plan | None = None
    eases_guesses: bool = True
    states_volumes: bool = False
    describes_extras: bool = True  # as in ``PublishedTexts``
    baseline: Facts | None = None

    @property
    def eased(self) -> Plan:
        """Return the plan with only as much of its guessed demands as the hardware has room for."""
        if not self.eases_guesses:
            return self.plan
        return self.described or self.report.eased

    @property
    def before(self) -> Facts:
        """Return the figures before the planned change, which are the same if there is none."""
        return self.baseline or self

    @property
    def clusters(self) -> tuple[tuple[str, Facts], ...]:
        """Return a (name, facts) pair for each cluster. A single cluster has the name ""."""
        return (("", self),)

    @property
    def worst(self) -> Facts:
        """Return the facts of the cluster in which a server failure has the worst impact."""
        return max((facts for _, facts in self.clusters), key=lambda facts: facts.one_down.badness)

    @property
    def servers(self) -> int:
        return len(self.plan.nodes)

    @cached_property
    def vm_count(self) -> int:
        """Return the number of VMs in the plan."""
        return total_load(self.plan).vms

    @property
    def unsized_vms(self) -> int:
        """Return the number of VMs whose vCPUs or memory are not known."""
        return sum(vm.count for vm in self.plan.vms if not (vm.vcpus and vm.memory_gib))

    @property
    def disks_gib(self) -> float:
        """Return the total size of the virtual disks, or 0 if it is not known for every VM."""
        sizes = [vm.count * (disk.size_gib or 0) for vm in self.plan.vms for disk in vm.disks]
        return sum(sizes) if all(sizes) and all(vm.disks for vm in self.plan.vms) else 0

    @property
    def usable_gib(self) -> float:
        """Return the usable capacity of the arrays and the pool, or 0 unless it is known."""
        if any(facts.guessed & {"capacity", "drives"} for _, facts in self.clusters):
            return 0
        sizes = [usable_storage_gib(facts.plan) or 0 for _, facts in self.clusters]
        return sum(sizes) if all(sizes) else 0

    @property
    def volumes_gib(self) -> float:
        """Return the size of the VMs' volumes, or 0 if it is unknown or may include replicas."""
        plans = [facts.plan for _, facts in self.clusters]
        if any(array.replicates_to for plan in plans for array in plan.storage.arrays):
            return 0
        sizes = [
            volume.size_gib or 0
            for plan in plans
            for volume in plan.storage.volumes
            if volume.purpose not in ("witness", "disk")
            or volume.name.casefold() in disks_by_volume(plan)
        ]
        return sum(sizes) if all(sizes) else 0

    @property
    def storage_shortage(self) -> Shortage:
        return max(storage_shortage(facts.eased) for _, facts in self.clusters)

    @property
    def has_room_to_grow(self) -> bool:
        """Return whether growth is planned, and neither servers nor storage are too small."""
        may_be_short = self.storage_shortage or self.guessed & SIZES
        return bool(self.growth_percent) and self.has_spare_server and not may_be_short

    @property
    def guessed(self) -> frozenset[Topic]:
        """Return what the plans only assume about the client's own hardware."""
        return frozenset(
            topic for _, facts in self.clusters for topic in guessed_topics(facts.plan)
        )

    @property
    def growth_percent(self) -> float:
        """Return the lowest of the planned growth percentages for vCPUs, memory and disks."""
        return min(self.eased.capacity.growth)

    @property
    def is_growth_guessed(self) -> bool:
        return self.eases_guesses and has_assumed_growth(self.plan)

    @property
    def server_failure(self) -> FailureResult:
        """Return the simulation result for the worst single-server failure."""
        return server_failure(self.plan)

    def after_failure(self) -> tuple[LoadedServer, ...]:
        """Return each server's VM counts after the worst server failure.

        The result is empty unless the cluster is known to survive with its VMs reachable.
        """
        result, outcome = self.server_failure, self.one_down
        if self.servers < 2 or not result.hosts or not outcome.is_survived or outcome.cut_off:
            return ()
        failed = result.parts[0].last
        running = Counter(result.hosts.values())
        arrived = Counter(result.hosts[vm] for vm in result.restarted)
        servers = []
        for node in self.plan.nodes:
            if node.name == failed:
                own = len(result.restarted) + outcome.stopped
                servers.append(LoadedServer(own, failed=True))
            else:
                own = running[node.name] - arrived[node.name]
                servers.append(LoadedServer(own, arrived[node.name]))
        return tuple(servers)

    @property
    def one_down(self) -> Outcome:
        """Return how many VMs restart, stop and so on in the worst single-server failure."""
        return server_outcome(self.plan)

    @property
    def takes_over(self) -> bool:
        """Return whether the other servers take over the VMs when one server fails.

        The result is True even if only some of the VMs fit.
        """
        return self.servers > 1 and self.one_down.is_survived

    @property
    def needs_moves(self) -> bool:
        """Return whether an administrator may have to free up memory after a server fails."""
        return any(restarts_need_moves(facts.plan) for _, facts in self.clusters)

    @property
    def outgrows_spare_server(self) -> bool:
        """Return whether all VMs run with one server down today, but not after the growth."""
        load = self.load_with(servers_down=1)
        if load is None or load.offline or load.is_only_slower:
            return False
        return load.left_out > 0

    @property
    def is_highly_available(self) -> bool:
        """Return whether all VMs are known to keep running or restart if one component fails."""
        outcomes = [
            failure.outcome for failure in self.failures if failure.subjects[0] in COMPONENTS
        ]
        return self.one_down.effect == FAILOVER and all(
            outcome.is_survived and not (outcome.stopped or outcome.cut_off) for outcome in outcomes
        )

    @property
    def failures(self) -> tuple[FailureLine, ...]:
        """Return the impact of each type of failure, least harmful first."""
        lines = failure_lines(self.plan)
        if self.describes_extras:
            lines = with_assumed_feeds(self.plan, lines)
        if self.is_growth_guessed and self.plan.capacity.memory_growth_percent is None:
            return tuple(replace(line, is_outgrown=False) for line in lines)
        return lines

    def failure(self, subject: str) -> FailureLine | None:
        """Return the failure table's worst row for ``subject``, or None if it has no row.

        ``subject`` is a type of failure, such as "server" or "storage".
        """
        lines = [line for line in self.failures if subject in line.subjects]
        return max(
            lines,
            key=lambda line: (line.outcome.severity, line.is_outgrown, line.outcome.badness),
            default=None,
        )

    @property
    def loads(self) -> tuple[ClusterLoad, ...]:
        """Return the load with zero, one and two servers down, as far as the cluster survives."""
        return cluster_loads(self.eased)

    def load_with(self, *, servers_down: int) -> ClusterLoad | None:
        """Return one of the ``loads``, or None if the cluster is not known to survive that."""
        loads = cluster_loads(self.eased, servers_down)
        return loads[servers_down] if servers_down < len(loads) else None

    @property
    def site_loss(self) -> SiteLoss | None:
        """Return the capacity after the worst loss of a site, or None for a single site."""
        return worst_site_loss(self.eased)

    @property
    def has_spare_server(self) -> bool:
        """Return whether all VMs keep running with one server down, including growth."""
        load = self.load_with(servers_down=1)
        return load is not None and load.runs_all_vms

    @property
    def can_be_maintained(self) -> bool:
        """Return whether every server can be drained while today's VMs keep running."""
        load = self.load_with(servers_down=1)
        if load is None or not load.is_enough_today or processor_mismatches(self.plan):
            return False
        nodes = (
            group.part.last for group in group_components(self.plan) if group.part.kind == "node"
        )
        drains = (drain_node(self.plan, self.plan.node_by_name[name.casefold()]) for name in nodes)
        return all(drain.possible and not drain.with_gpu for drain in drains)

    @cached_property
    def host_by_vm(self) -> dict[str, str]:
        """Map each VM to the name of the server that it runs on while all servers are up.

        The result is empty if the plan lacks the server or VM sizes needed to place the VMs.
        """
        return dict(place_all(self.plan).hosts)

    @property
    def version(self) -> Version:
        """Return the servers' final Windows Server version, after any rolling upgrade."""
        return versions_after(self.plan)[0]

    @property
    def updates_until(self) -> datetime.date:
        """Return the last day on which the Windows Server version gets security updates."""
        return datetime.date.fromisoformat(SUPPORT[self.version].extended)

    @property
    def has_updates(self) -> bool:
        """Return whether security updates are still available when the project is completed."""
        return self.updates_until > self.done_on

    @property
    def growth_years(self) -> int:
        """Return how many years the growth reserve lasts at the planned yearly growth rate.

        Return 0 if no rate is set, or if the result exceeds ``MAX_GROWTH_YEARS`` or is not close to
        a whole number.
        """
        yearly = math.log1p((self.eased.capacity.growth_percent_per_year or 0) / 100)
        if not yearly:
            return 0
        years = math.log1p(self.growth_percent / 100) / yearly
        if years > MAX_GROWTH_YEARS:
            return 0
        return round(years) if abs(years - round(years)) < YEARS_TOLERANCE else 0

    @cached_property
    def assumed(self) -> frozenset[str]:
        """Return the paths of all plan values that no user has entered or confirmed."""
        return frozenset(assumed_places(self.plan))

    def is_known(self, vm: Vm, field: str) -> bool:
        """Return whether a VM's field, such as its guest OS, was entered rather than assumed."""
        return bool(getattr(vm, field)) and path("vms", vm.name, field) not in self.assumed

    @property
    def certified(self) -> tuple[str, ...]:
        """Return the hardware types, such as "server", in which every device is certified.

        The certification must be for the plan's final Windows Server version.
        """
        nodes = self.plan.nodes
        kinds: dict[str, list[Certification | None]] = {
            "server": [node.certification for node in nodes],
            "nic": [nic.certification for node in nodes for nic in node.nics],
            "hba": [hba.certification for node in nodes for hba in node.hbas],
            "array": [array.certification for array in self.plan.storage.arrays],
        }
        return tuple(
            kind
            for kind, members in kinds.items()
            if members and all(map(self._is_certified, members))
        )

    @property
    def has_models(self) -> bool:
        """Return whether the plan names the model of every server, adapter and storage array."""
        models = [array.model for array in self.plan.storage.arrays]
        for node in self.plan.nodes:
            models.append(node.model)
            models += [nic.model for nic in node.nics]
            models += [hba.model for hba in node.hbas]
        return all(models)

    def _is_certified(self, certification: Certification | None) -> bool:
        return (
            certification is not None
            and certification.status == "certified"
            and certification.windows_server == self.version
        )

    def titles(self, level: Level) -> tuple[str, ...]:
        """Return the distinct titles of the findings of severity ``level``."""
        return tuple(dict.fromkeys(rule.title for rule in self.rules(level)))

    def rules(self, level: Level) -> tuple[Rule, ...]:
        """Return the distinct rules that have findings of severity ``level`` in any cluster.

        Unmet client requirements are excluded, because the proposal lists them in a separate table.
        """
        rules = (
            finding.rule for _, cluster in self.clusters for finding in cluster.report.at(level)
        )
        return tuple(
            {rule.id: rule for rule in rules if rule.id != UNMET_REQUIREMENT_RULE}.values()
        )

    @cached_property
    def tested(self) -> frozenset[str]:
        """Return the types of failure that the build plan tests on the real hardware."""
        return frozenset(SUBJECTS[kind] for kind in choose_failover_tests(self.plan).kinds)

    @property
    def is_certification_open(self) -> bool:
        return any(facts.report.is_certification_open for _, facts in self.clusters)

    @property
    def has_missing_values(self) -> bool:
        clusters = (facts for _, facts in self.clusters)
        return any(facts.report.at(Level.UNKNOWN) or open_places(facts.plan) for facts in clusters)


@dataclass(frozen=True)
class FactsOfClusters(Facts):
    """Combined facts for several clusters, with their common capabilities and worst failures.

    ``plan`` contains the VMs of all clusters, and ``report`` is the report with the worst verdict.
    """

    by_cluster: tuple[tuple[str, Facts], ...]

    @property
    def clusters(self) -> tuple[tuple[str, Facts], ...]:
        return self.by_cluster

    @property
    def _members(self) -> tuple[Facts, ...]:
        return tuple(facts for _, facts in self.by_cluster)

    @property
    def servers(self) -> int:
        return sum(facts.servers for facts in self._members)

    @cached_property
    def vm_count(self) -> int:
        return sum(facts.vm_count for facts in self._members)

    def after_failure(self) -> tuple[LoadedServer, ...]:
        """Return the VM counts of all clusters' servers after the worst server failure."""
        all_servers: list[LoadedServer] = []
        for facts in self._members:
            servers = facts.after_failure()
            if not servers:
                return ()
            if facts is self.worst:
                all_servers += servers
            else:  # Nothing fails in this cluster, so each server keeps just its own VMs.
                all_servers += [LoadedServer(server.own) for server in servers]
        return tuple(all_servers)

    @property
    def one_down(self) -> Outcome:
        return self._overall_outcome(self.worst.one_down)

    def _overall_outcome(self, outcome: Outcome) -> Outcome:
        """Return the outcome of a failure in one cluster, rated for all clusters together.

        If VMs in the other clusters keep running, the effect is lowered from an outage to
        "degraded".
        """
        is_partial = outcome.effect == OUTAGE and outcome.stopped < self.vm_count
        return replace(outcome, effect=DEGRADED) if is_partial else outcome

    @property
    def growth_percent(self) -> float:
        return min(facts.growth_percent for facts in self._members)

    @property
    def server_failure(self) -> FailureResult:
        return self.worst.server_failure

    @property
    def takes_over(self) -> bool:
        return all(facts.takes_over for facts in self._members)

    @property
    def failures(self) -> tuple[FailureLine, ...]:
        lines = (line for facts in self._members for line in facts.failures)
        return tuple(replace(line, outcome=self._overall_outcome(line.outcome)) for line in lines)

    @property
    def loads(self) -> tuple[ClusterLoad, ...]:
        return self.worst.loads

    def load_with(self, *, servers_down: int) -> ClusterLoad | None:
        return self.worst.load_with(servers_down=servers_down)

    @property
    def site_loss(self) -> SiteLoss | None:
        """Return a loss of a site that some cluster lacks the capacity for, if there is one."""
        losses = (facts.site_loss for facts in self._members)
        return next((loss for loss in losses if loss and not loss.fits), None)

    @property
    def has_spare_server(self) -> bool:
        return all(facts.has_spare_server for facts in self._members)

    @property
    def can_be_maintained(self) -> bool:
        return all(facts.can_be_maintained for facts in self._members)

    @property
    def version(self) -> Version:
        return min((facts.version for facts in self._members), key=VERSIONS.index)

    @cached_property
    def assumed(self) -> frozenset[str]:
        return frozenset().union(*(facts.assumed for facts in self._members))

    @property
    def certified(self) -> tuple[str, ...]:
        first, *others = (facts.certified for facts in self._members)
        return tuple(kind for kind in first if all(kind in other for other in others))
