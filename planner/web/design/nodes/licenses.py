"""The Nodes step's questions about the client's licenses and the edition."""

from collections.abc import Iterator

from crispy_forms.layout import Div

from planner.engine.analysis.capacity.license_needs import needs_by_node
from planner.engine.analysis.capacity.licenses import windows_guests
from planner.engine.analysis.capacity.owned_licenses import (
    cores_to_buy,
    in_edition,
    is_counted_in_cores,
    licensed_cluster,
    owned_licenses,
    planned_shortfalls,
    unlicensed_cores,
)
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.ownership import can_be_today
from planner.engine.core.text.formatting import and_list, number
from planner.engine.core.text.labels import choices, version_name
from planner.engine.core.text.quantities import LICENSED_CORES
from planner.engine.core.workload.vms import total_load
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.license_costs import list_cost
from planner.engine.designer.questions.answers import Answers
from planner.engine.documents.chapters.reasoning.license_count import describe_license_count
from planner.engine.schema import OwnedLicenses
from planner.engine.schema.fields import Edition
from planner.engine.sizing.licenses import round_half_up
from planner.engine.sizing.prices import STANDARD
from planner.web.design.wizard.fields import AmountField, select
from planner.web.design.wizard.layout import Include, Live, side_by_side
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm

DETAILS = ("license_version", "license_edition", "license_cores")
EDITIONS: tuple[Edition, ...] = ("standard", "datacenter")
MAX_COMPARED_VMS = 300  # Counting Standard licenses places every VM, which would slow down typing.
BY_VM = "With Software Assurance, licensing by VM may cost less, so ask a licensing specialist."


class LicenseQuestions:
    """Adds its fields to a step's form, and says what the answers leave to order."""

    names = ("license_kind", *DETAILS, "node_edition")

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.summary = ""
        owned = form.answers.licenses
        unset = "As installed" if form.plan.is_existing else "Not known"
        for name, label, empty in (
            ("kind", "Existing Windows Server licenses", "Not known"),
            ("version", "Newest licensed version", unset),
            ("edition", "Licensed edition", unset),
        ):
            field = select(label, [("", empty), *choices("OwnedLicenses", name).items()])
            form.ask(f"license_{name}", field, getattr(owned, name) if owned else None)
        form.ask(
            "license_cores",
            AmountField("Licensed cores", LICENSED_CORES),
            owned.cores if owned else None,
        )
        self._ask_for_edition()

    def _ask_for_edition(self) -> None:
        entered = self.form.answers.edition
        options = [("", "Not known" if is_description(self.form.plan) else "Suggest one")]
        for edition, label in choices("Plan", "edition").items():
            if edition in (*EDITIONS, entered):
                options.append((edition, label))
        self.form.ask("node_edition", select("Edition on the nodes", options), entered)

    def layout(self) -> Div:
        return Div(
            side_by_side("node_edition", "license_kind"),
            Div(
                side_by_side(*DETAILS),
                Include("design/wizard/_hint.html", text=_cores_hint(self.form.plan)),
                css_class="if-licensed",
            ),
            css_class="licenses",
        )

    def summary_layout(self) -> Live:
        return Live("license-summary", Include("design/nodes/_license_summary.html"))

    @property
    def is_answered(self) -> bool:
        return bool(self.form.answers.licenses or self.form.answers.edition)

    def is_asked(self, name: str) -> bool:
        kind = self.form.text("license_kind")
        if name == "license_version":
            return kind in ("oem", "volume")
        return name not in DETAILS or kind not in ("", "none")

    def change(self, answers: Answers) -> Answers:
        form = self.form
        if form.is_changed("node_edition"):
            answers = answers.given(edition=form.value("node_edition"))
        if not form.is_changed("license_kind", *DETAILS):
            return answers
        kind = form.value("license_kind")
        details = {
            name.removeprefix("license_"): form.value(name)
            for name in DETAILS
            if self.is_asked(name)
        }
        return answers.given(licenses=OwnedLicenses(kind=kind, **details) if kind else None)

    def suggestions(self, result: Plan) -> Values:
        owned = owned_licenses(result)
        return {"license_cores": owned.cores if owned else None}

    def show_result(self, result: Plan, *, with_costs: bool) -> None:
        sentences = _describe_order(result, with_costs=with_costs)
        self.summary = "" if self.form.errors else " ".join(sentences)


def license_cost(plan: Plan, edition: Edition) -> str:
    """Return the list price of the licenses to buy in an edition, or "" if it is not known."""
    has_many_vms = total_load(plan).vms > MAX_COMPARED_VMS
    if edition not in EDITIONS or (edition == "standard" and has_many_vms):
        return ""
    plan = in_edition(plan, edition)
    if not is_counted_in_cores(plan):
        return ""
    cost = list_cost(plan, edition)
    return f"{STANDARD.currency} {round_half_up(cost):,} for {edition.capitalize()}"


def _cores_hint(plan: Plan) -> str:
    hint = "Count only the cores that are free for this cluster."
    if today := licensed_cluster(plan):
        cores = sum(need.quantity for need in needs_by_node(today).values())
        # In Today, the number would not follow the servers that are being typed.
        is_known = plan.is_change and is_counted_in_cores(today)
        in_use = f"{number(cores)} cores" if is_known else "cores"
        hint = f"Include the {in_use} that the cluster uses today."
    return f"{hint} OEM licenses stay with their server."


def _describe_order(plan: Plan, *, with_costs: bool) -> Iterator[str]:
    yield from describe_license_count(plan)
    if not is_counted_in_cores(plan):
        return
    if can_be_today(plan):
        if missing := unlicensed_cores(plan):
            yield f"The client's licenses do not cover {number(missing)} of these cores."
        return
    to_buy = cores_to_buy(plan)
    if to_buy < sum(need.quantity for need in needs_by_node(plan).values()):
        yield f"With the client's licenses, {number(to_buy) if to_buy else 'no'} cores are ordered."
    if reason := _why_unused(plan):
        yield reason
    if not to_buy or plan.has_storage("storage_spaces_direct"):
        return
    if with_costs and all(costs := [license_cost(plan, edition) for edition in EDITIONS]):
        yield f"At list prices, the licenses to buy cost {and_list(costs)}."
    is_assured = plan.licenses and plan.licenses.kind == "software_assurance"
    if is_assured and any(windows_guests(plan).values()):
        yield BY_VM


def _why_unused(plan: Plan) -> str:
    """Explain why none of the client's licenses are deducted, or return "" if some are."""
    owned = owned_licenses(plan)
    if owned is None or owned.kind == "none":
        return ""
    shortfalls = planned_shortfalls(plan)
    if any(shortfall.assigned_cores for shortfall in shortfalls):
        return ""
    if owned.kind == "oem" and not any(shortfall.need.node.owned for shortfall in shortfalls):
        return "OEM licenses cannot move to new servers."
    if missing := [
        name for name in ("version", "edition", "cores") if getattr(owned, name) is None
    ]:
        return f"To deduct the client's licenses, enter their {and_list(missing)}."
    need = shortfalls[0].need
    if not at_least(owned.version or "", need.version):
        return f"The nodes or their VMs need licenses for {version_name(need.version)}."
    return "A node cannot mix licenses for two editions." if owned.cores else ""
