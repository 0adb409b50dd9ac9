"""What must hold after every action."""

from datetime import timedelta

from django.utils import timezone

from planner.engine.offers.prices import total
from planner.models import StepRecord
from planner.services.offers.accepted import accepted_order
from planner.services.offers.released import released_offer
from tests.support.projects import current_status, reloaded

# The default rollback periods, by the kind of task that erases the existing hosts.
# The kept host in these projects is emptied live, so it waits only for a day.
ROLLBACK_DAYS = {"retire_cluster": 14, "add_node": 1}


def no_text_is_lost(week):
    """Each text is shown with exactly the work that it was written for, or kept if that is gone."""
    for text, writing in week.texts.items():
        assert text in repr(week.plan.work), f"{text} is lost"
        remaining_work = set()
        for step in week.board.steps:
            if writing.step in ("", step.title):
                remaining_work |= writing.work & step.work
        expected = [remaining_work] if remaining_work else []
        shown_with = [task.work for task in week.board.tasks if text in task.text]
        assert shown_with == expected, f"{text} is shown with {shown_with} instead of {expected}"


def selected_step_shows_its_texts(week):
    if step := week.board.selected:
        printed = week.board.page.get_element_by_id("selected-step").text_content()
        for text in step.texts:
            assert text in printed, f"Step {step.number} does not show {text}"


def progress_belongs_to_its_work(week):
    invented = week.board.done - week.ticked
    assert not invented, f"Nobody did {sorted(invented)}"
    forgotten = week.board.open & week.recorded
    assert not forgotten, f"Open again: {sorted(forgotten)}"


def every_vm_moves_once(week):
    if week.plan.moves_from_hosts:
        moved = [name for wave in week.board.waves for name in wave.work]
        assert len(moved) == len(set(moved)) == sum(vm.count for vm in week.plan.vms)


def published_total_was_approved(week):
    if offer := released_offer(week.today):
        cents = total(offer, "A")
        assert cents in week.approved_totals, f"Published {cents}, approved {week.approved_totals}"


def order_stands(week):
    """Edits, work and passing time change neither what was accepted nor when."""
    if week.accepted_version:
        order = accepted_order(reloaded(week.option))
        assert order, "The order is gone"
        agreed = (order.offer, order.key, order.acceptance)
        assert week.orders.setdefault(week.accepted_version, agreed) == agreed


def project_is_closed_on_request(week):
    assert bool(current_status(week.option).closed_at) == week.is_closed


def hardware_of(plan):
    return {
        "memory": sorted(node.memory_gib for node in plan.nodes),
        "cores": sorted(node.processor.cores for node in plan.nodes),
        "drives": {node.drives for node in plan.nodes},
        "nics": sorted([nic.speed_gbps for nic in node.nics] for node in plan.nodes),
        "arrays": [array.usable_gib for array in plan.storage.arrays],
    }


def hardware_changes_only_if_asked(week):
    if week.before.is_relied_on:
        old, new = hardware_of(week.before.plan), hardware_of(week.plan)
        for part in sorted(old.keys() - week.asked_hardware):
            assert new[part] == old[part], f"The {part} changed from {old[part]} to {new[part]}"


def agreed_start_stays(week):
    """The tasks follow the accepted start, or else the published or the entered one."""
    version = week.accepted_version or len(week.published_starts)
    if start := week.published_starts[version - 1] if version else week.start:
        assert week.dates.start == start, f"The start moved from {start} to {week.dates.start}"


def finished_task_has_its_day(week):
    for work, task in week.schedule.items():
        if task.done_on:
            assert task.ends_on == task.done_on, f"{sorted(work)} has another day: {task}"


def no_rollback_period_is_cut_short(week):
    wave_days = []
    for task in week.schedule.values():
        if task.kind == "move_vms":
            wave_days.append(task.done_on or task.starts_on)
        elif wave_days and task.kind in ROLLBACK_DAYS and not task.done_on:
            last_day = max(wave_days) + timedelta(ROLLBACK_DAYS[task.kind])
            assert task.starts_on > last_day, f"Rollback lasts until {last_day}, but {task}"


def no_work_precedes_the_delivery(week):
    """Work that was done with the hardware proves that it has arrived."""
    tasks = [task for task in week.schedule.values() if task.needs_delivery]
    if week.delivery and not any(task.done_on for task in tasks):
        early = [task for task in tasks if task.starts_on < week.delivery]
        assert not early, f"The delivery is on {week.delivery}, but {early}"


def progress_brings_no_task_forward(week):
    if week.plan != week.before.plan:  # An edit may do so.
        week.planned_days = {}
    for work, day in week.planned_days.items():
        task = week.schedule[work]
        if not task.done_on:
            assert task.starts_on >= day, f"{sorted(work)} moved from {day} to {task.starts_on}"


def is_overdue(task):
    return not task.done_on and task.starts_on < timezone.localdate()


def time_moves_no_date(week):
    """Only a draft's default start follows the calendar, and work that is overdue or left over."""
    if week.has_proposal and not (week.start or week.before.is_relied_on):
        return
    used_windows, is_left_over = set(), False
    has_begun = StepRecord.objects.exists()
    for work, old in week.before.schedule.items():
        new = week.schedule[work]
        if old.done_on and old.window:  # A window can last past midnight.
            used_windows |= {old.done_on, old.done_on - timedelta(1)}
        elif old.window in used_windows or (has_begun and is_overdue(old)):
            is_left_over = True
        if is_left_over:
            assert new.starts_on >= old.starts_on, f"{sorted(work)} moved from {old} to {new}"
        else:
            assert new == old, f"{sorted(work)} moved from {old} to {new}"


DATE_INVARIANTS = (
    agreed_start_stays,
    finished_task_has_its_day,
    no_rollback_period_is_cut_short,
    no_work_precedes_the_delivery,
    progress_brings_no_task_forward,
)
INVARIANTS = (
    no_text_is_lost,
    selected_step_shows_its_texts,
    progress_belongs_to_its_work,
    every_vm_moves_once,
    published_total_was_approved,
    order_stands,
    project_is_closed_on_request,
    hardware_changes_only_if_asked,
    *DATE_INVARIANTS,
)
