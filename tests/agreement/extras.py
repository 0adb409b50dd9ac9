"""Jobs that sell more than a cluster, and readers for the pages and documents that state it."""

import io
import re
from collections import Counter
from dataclasses import dataclass, replace
from functools import cache

import openpyxl

from planner.engine import plan_json
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.printing import build_plan_document
from planner.engine.offers.sold_materials import NOT_ORDERED, NOT_SOLD
from planner.services.documents.production import revision_content
from planner.services.offers.drafts import draft
from planner.services.offers.sold_list import sold_with
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from tests.agreement.documents import rows
from tests.agreement.phrases import number, plain
from tests.change_plan.replacements import ANSWERS
from tests.change_plan.replicas import replaced
from tests.documents.proposal.texts import text_of
from tests.support.jobs import client_link, complete_steps, open_link, open_page
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.orders import Order
from tests.support.pages import form_data
from tests.support.progress import open_progress
from tests.support.projects import a_running_project, reloaded
from tests.support.purchases import answered
from tests.support.requests import request_for
from tests.support.running import running_cluster
from tests.support.stages import go_live

VMS = "Web: 7 x 2/8/120; DB: 2 x 4/24/300; Files: 1 x 2/8/500"
NEW_ROW = "Portal: 3 x 2/4/80"
WORDS = {  # These tell the purchases apart in the name of a line.
    "recovery_license": "for the recovery host",
    "recovery_setup": "setup of the recovery host",
    "recovery_host": "recovery host",
    "backup_copy": "second backup server",
    "backup_server": "backup server",
    "backup_licenses": "backup software",
    "new_vms": "new vms",
}
SOLD_STEPS = ("create-new-vms", "prepare-replica")
ORDER = {"reply": "accepted", "is_order": "on", "name": "Jane Doe", "role": "CFO"}


@cache
def today():
    return running_cluster(**ANSWERS | {"vms": VMS})


@cache
def design(job):
    """Return a plan with 13 VMs. In a change, the three of the row Portal are not running yet."""
    if job == "kept_hosts":
        return three_esxi_hosts(vms=f"{VMS}; {NEW_ROW}")
    if job not in ("replacement", "in_place"):
        return request_for(job, vms=f"{VMS}; {NEW_ROW}")
    plan = replaced(today()) if job == "replacement" else start_change(today())
    row = vm_row(name="Portal", count=3, vcpus=2, memory_gib=4, disk_gib=80)
    return answered(plan, vms=(*plan.vms, row))


def stored(plan, team, by):
    if plan.is_change:
        return a_running_project(team, by, lambda _: plan, today=today())[1]
    return create_plan(team=team, plan=plan, by=by)


def kind_of(name):
    return next((kind for kind, words in WORDS.items() if words in name.casefold()), None)


def extras(lines):
    """Add up the quantities of (name, quantity) pairs by purchase, so that a repetition shows."""
    found = {}
    for name, quantity in lines:
        if kind := kind_of(name):
            found[kind] = found.get(kind, 0) + quantity
    return found


def terabytes(text):
    """Return every size that a text gives for a backup's storage."""
    sizes = re.findall(r"(?i)(?:backup server.{0,20}at least|we estimate) (\d+) TB", plain(text))
    return set(map(int, sizes))


@dataclass(frozen=True)
class OrderPage:
    """The lines that Order lists, and where they differ from what the client has accepted."""

    lines: list
    differences: list


class Job(Order):
    """A project whose cluster and work are priced, but none of its other purchases."""

    def save_prices(self, values):
        web, url = self.web, self.url("plan-proposal-edit-prices")
        assert web.post(url, form_data(web.get(url)) | values).status_code == 302

    def price(self, *kinds):
        self.save_prices({f"purchase-{kind}": "100" for kind in kinds})
        return self

    def open_link(self):
        """Publish the proposal, and return the page that the client sees."""
        return open_link(client_link(self.publish().first, self.user))

    def accept_on(self, page, **values):
        values = ORDER | {"option": reloaded(self.row).letter} | values
        assert page.client.post(page.path, values).status_code == 302

    def go_live(self):
        """Finish the work, and return the plan from which the next change starts."""
        enter_stage(row=reloaded(self.row), stage="ordered", by=self.user)
        complete_steps(self.row, self.user)
        go_live(self.web, reloaded(self.row))
        return open_page(self.web, "plan-change", self.row).row

    @property
    def offer(self):
        return read_offer(current_offer(self.first))

    @property
    def purchases(self):
        """Return the rows of Prices for these purchases, by kind."""
        groups = self.get("plan-proposal-edit-prices").context["table"].groups
        lines = [line for group in groups for line in group.rows if kind_of(line.name)]
        assert len(lines) == len({kind_of(line.name) for line in lines})
        return {kind_of(line.name): line for line in lines}

    @property
    def proposal(self):
        return draft(self.first, self.offer, self.user).document()

    @property
    def proposal_text(self):
        return text_of(*self.proposal.sections)

    @property
    def billed(self):
        lines = rows(self.proposal, "Item", "Quantity")
        return extras((cells["Item"].text, number(cells["Quantity"].text)) for _, cells in lines)

    @property
    def order_page(self):
        context = self.get("plan-order").context
        lines = [line for _, lines in context["groups"] for line in lines]
        return OrderPage(lines, list(context["differences"]))

    @property
    def order_lines(self):
        return self.order_page.lines

    @property
    def workbook(self):
        data = self.get("plan-order-workbook").content
        headers, *lines = openpyxl.load_workbook(io.BytesIO(data)).active.values
        return [dict(zip(headers, line, strict=True)) for line in lines]

    @property
    def ordered(self):
        return self._checked_extras(self.order_lines)

    def _checked_extras(self, lines):
        """Return the purchases in Order's lines, and check that its Excel file has the same."""
        listed = extras((line.item, line.quantity) for line in lines)
        rows = [(row["Item"], row["Quantity"]) for row in self.workbook if row["Quantity"]]
        assert listed == extras(rows)
        return listed

    def to_order(self, lines):
        """Return the purchases in Order's lines, without those that it marks as not sold."""
        marked = (line for line in lines if line.remark in (NOT_ORDERED, NOT_SOLD))
        unsold = extras((line.item, line.quantity) for line in marked)
        return dict(Counter(self._checked_extras(lines)) - Counter(unsold))

    @property
    def differences(self):
        return self.order_page.differences

    @property
    def steps(self):
        return [task.step for task in open_progress(self.web, self.row).steps if task.step]

    @property
    def owners(self):
        """Say who does each step that is our work only if it was sold."""
        facts = {step.action: dict(step.facts) for step in self.steps}
        return {key: facts[key].get("Done by") for key in SOLD_STEPS if key in facts}

    @property
    def plan_text(self):
        row = reloaded(self.row)
        text, info = revision_content(row, row.version)
        info = replace(info, sold=sold_with(row))
        return text_of(*build_plan_document(plan_json.loads(text), info).sections)
