"""What must hold after every action."""

from planner.offers.prices import total
from planner.services.offers.released import released_offer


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


INVARIANTS = (
    no_text_is_lost,
    progress_belongs_to_its_work,
    every_vm_moves_once,
    published_total_was_approved,
)
