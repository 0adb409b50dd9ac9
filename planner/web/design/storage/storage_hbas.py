"""The Storage step's questions about HBAs and Fibre Channel switches."""

from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.designer.answering import answers_of
from planner.engine.designer.questions.shared_storage import OVER_HBAS, hba_cards, hba_ports
from planner.engine.designer.stages.switches import switch_names
from planner.web.design.wizard.fields import Choice, number_options
from planner.web.design.wizard.rooms import asked_rooms
from planner.web.design.wizard.step_form import StepForm

HBAS = ("hba_ports", "hba_cards", "fabrics")


def ask(form: StepForm) -> None:
    """Preselect the stored numbers. For the client's servers, preselect only entered ones."""
    plan = form.plan
    # Two is the default for a change to such storage. If the plan has it without HBAs, none is.
    lacks_hbas = plan.storage.type in OVER_HBAS and not hba_ports(plan)
    is_guess = "hbas" in guessed_topics(plan) or not hba_ports(plan)
    default_count = None if lacks_hbas else 2
    fabrics = "Fibre Channel switches per room" if asked_rooms(form) else "Fibre Channel switches"
    for name, label, usual_counts, stored_count in (
        ("hba_ports", "HBA ports per node", (1, 2, 4), hba_ports(plan)),
        ("hba_cards", "HBA cards per node", (1, 2), hba_cards(plan)),
        ("fabrics", fabrics, (1, 2), len(switch_names(plan, "fibre_channel"))),
    ):
        if form.answers.owns_servers or kept_hosts(plan) or (plan.is_existing and is_guess):
            count = getattr(form.answers, name)
        else:
            count = stored_count or default_count
        form.ask(name, Choice(label, number_options(usual_counts, count)), count)


def changed_answers(form: StepForm) -> dict[str, int | None]:
    changes: dict[str, int | None] = {}
    for name in HBAS:
        if count := form.new_number(name):
            changes[name] = int(count)
    if changes.get("hba_ports") == 1:
        changes.update(hba_cards=1, fabrics=1)
    elif "hba_ports" in changes and form.answers.hba_ports == 1 and form.plan.baseline:
        # Only the single port ruled out the cards and fabrics that the cluster has today.
        today = answers_of(form.plan.baseline)
        return {"hba_cards": today.hba_cards, "fabrics": today.fabrics, **changes}
    return changes
