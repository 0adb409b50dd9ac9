"""Finds the current schedule of a project, which everything but a proposal shows."""

from dataclasses import dataclass, replace

from planner.engine.change_plan import Task
from planner.engine.core.dates.project_dates import CLIENT_VMS, ProjectDates
from planner.engine.core.workload.vm_origins import new_vm_count
from planner.engine.documents.deal.recovery_host import vms_to_protect
from planner.engine.documents.deal.sold_goods import sold_kinds
from planner.engine.documents.proposal.dated_work import (
    OptionWork,
    is_in_scope,
    open_days,
    option_work,
    task_days,
    with_dated_phases,
)
from planner.engine.offers.delays import milestones, rescheduled, with_delays, with_spare_time
from planner.engine.offers.schedule import Calendar, calendar
from planner.engine.offers.schema import Offer
from planner.engine.offers.scope import vm_work
from planner.engine.offers.task_dates import published_task_dates
from planner.engine.schema import OwnWork
from planner.models import Plan as PlanRow
from planner.services.offers.accepted import accepted_order
from planner.services.offers.agreed_start import work_begun_at
from planner.services.offers.finished_tasks import work_by_cluster
from planner.services.offers.options import plan_for_offer
from planner.services.offers.released import released_offer
from planner.services.offers.schedule import dated_draft, published_offers, saved_offer
from planner.services.projects.project_dates import project_dates
from planner.services.projects.status_cache import is_over

SHARED_WORK = ("new_vms", "recovery_host", "recovery_setup")


@dataclass(frozen=True, slots=True)
class Schedule:
    """``dates`` are for everybody, but guests must not get the ``offer`` or its ``phases``.

    ``offer`` has the current phases. If it is a published one, ``work`` has the tasks of all of
    the project's clusters.
    """

    dates: ProjectDates | None
    offer: Offer | None = None
    work: OptionWork = ()

    @property
    def tasks(self) -> list[Task]:
        return [task for cluster in self.work for task in cluster.change.tasks]

    @property
    def phases(self) -> Calendar | None:
        return calendar(self.offer) if self.offer else None


def project_schedule(row: PlanRow, work: OwnWork | None = None) -> Schedule:
    """Return the dates that the client has, as delays have moved them, or else the draft's.

    The closed days of an unsaved ``work`` replace those of a draft's plans.
    """
    if published := published_offers(row, saved_offer(row)):
        return _with_sold_work(row, published_schedule(row, *published))
    schedule = Schedule(project_dates(row), dated_draft(row, work))
    # The work may have overtaken dates that nobody was given.
    if schedule.offer and not (work_begun_at(row) or is_over(row.project)):
        schedule = _with_milestones(row, schedule)
    return _with_sold_work(row, schedule)


def _with_sold_work(row: PlanRow, schedule: Schedule) -> Schedule:
    """Tell the steps whether new VMs and a recovery site are ours or the client's work."""
    offer, phases, plan = schedule.offer, schedule.phases, row.document
    if not (offer and phases) or offer.omits_extras:
        return schedule
    has_client_vms = offer.declines_new_vms and vm_work(offer, {offer.best: plan}) == "deployment"
    if not (new_vm_count(plan) or vms_to_protect(plan) or has_client_vms):
        return schedule
    order = accepted_order(row)
    selected = order.acceptance.optional_items if order else None
    key = row.letter if row.letter in offer.keys else offer.best
    sold = sold_kinds(offer, key, selected or ())
    dates = schedule.dates or ProjectDates(phases.start)
    work: list[str] = [kind for kind in SHARED_WORK if kind in sold]
    if has_client_vms:
        work.append(CLIENT_VMS)
    return replace(schedule, dates=dates.with_sold(tuple(work)))


def published_schedule(row: PlanRow, told: Offer, edited: Offer) -> Schedule:
    """Return the schedule for ``edited``, which is ``told`` with another start or the like."""
    plans = {told.best: plan_for_offer(row)}
    days = open_days(plans)
    moved = rescheduled(told, edited, days)
    offer = moved or edited
    earliest = published_task_dates(offer)
    recorded = work_by_cluster(row)
    finished = {name: cluster.finished for name, cluster in recorded.items()}
    underway = {name: cluster.underway for name, cluster in recorded.items()}
    work = option_work(plans[told.best], earliest, finished, underway)
    with_waves = is_in_scope(offer, plans, plans[told.best])
    tasks = [
        task
        for cluster_work in work
        for task in task_days(cluster_work.change, with_waves=with_waves)
    ]
    if moved and earliest:
        offer = with_dated_phases(offer, plans, earliest)
        offer = with_spare_time(offer, released_offer(row) or told, days)
    offer = with_delays(offer, days, tasks)
    dates = project_dates(row, earliest)
    return _with_milestones(row, Schedule(dates, offer, work))


def _with_milestones(row: PlanRow, schedule: Schedule) -> Schedule:
    plan, phases = row.document, schedule.phases
    if phases is None or (plan.is_existing and not plan.is_change):
        return schedule
    dates = schedule.dates or ProjectDates(phases.start)
    found = tuple(milestones(phases, has_tasks=plan.has_tasks))
    return replace(schedule, dates=dates.with_milestones(found))
