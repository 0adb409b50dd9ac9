"""A small and a large migration, each sold with two options, ordered and in its build."""

import json
import random
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from clusterwright import quick_start
from planner.engine import plan_json
from planner.engine.core.paths import replace_at
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.importers.vms.files import read_inventory
from planner.engine.offers import offer_json
from planner.models import Plan as PlanRow, Team, User
from planner.services.offers.options import save_as_option
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from tests.support.cluster_reports import report_bytes
from tests.support.exports import rvtools, vm_row
from tests.support.jobs import client_link, complete_steps
from tests.support.offers import offer_for
from tests.support.orders import Order
from tests.support.projects import reloaded, save
from tests.support.vm_imports import add_export

SERVERS = "Name,Cores,Memory GB,Price\nSmall,32,512,14000\nLarge,64,1024,26000\n"
DONE_STEPS = 3


@dataclass(frozen=True, slots=True)
class Job:
    """``token`` is that of the client's link, and ``folder`` has the files for the commands."""

    row: PlanRow
    user: User
    token: str
    folder: Path

    def rename_cluster(self, name: str) -> None:
        def renamed(plan: Plan) -> Plan:
            return replace(plan, cluster=replace(plan.cluster, name=name))

        save(self.row, self.user, renamed)

    def change_serial(self, serial: str) -> None:
        save(self.row, self.user, lambda plan: replace_at(plan, ("nodes", 0, "serial"), serial))


def regular_vms() -> list[Any]:
    sizes = [(2, 8)] * 160 + [(4, 16)] * 32 + [(8, 64)] * 8
    return [
        vm_row(f"SRV-{number:04}", vcpus=vcpus, mib=gib * 1024)
        for number, (vcpus, gib) in enumerate(sizes)
    ]


def irregular_vms(count: int, seed: int) -> list[Any]:
    chance = random.Random(seed)  # noqa: S311 - no secret
    rows = []
    for number in range(count):
        vcpus = chance.choice((1, 2, 2, 2, 4, 4, 6, 8))
        mib = chance.randrange(1024, 12288, 512) * chance.choice((1, 1, 1, 1, 1, 2, 4))
        row = list(vm_row(f"SRV-{number:04}", vcpus=vcpus, mib=mib))
        disk_mib = chance.randrange(40, 400) * 1024
        row[5:7] = disk_mib + mib, round(disk_mib * chance.uniform(0.2, 0.9)) + mib
        rows.append(row)
    return rows


def create_draft(team: Team, user: User, nodes: int, vms: list[Any], folder: Path) -> Job:
    """Return a priced job whose proposal has not been sent."""
    export = rvtools(vms, hosts=nodes)
    answers = {"client": f"Fabrikam {nodes}", "scenario": "vmware_migration", "nodes": nodes}
    row = create_plan(team=team, plan=quick_start(answers), by=user)
    row = add_export(row=row, by=user, inventory=read_inventory(export), file_name="export.xlsx")
    plan = row.document
    second = change_answers(plan, answers_of(plan).given(storage="fibre_channel"))
    save_as_option(row=row, plan=second, version=row.version, by=user, summary="")
    Order(row, user)
    files = {
        "answers.json": json.dumps(answers | {"vms": "file:export.xlsx"}),
        "typed.json": json.dumps(answers | {"vms": f"{len(vms)} x 2/8/100"}),
        "servers.csv": SERVERS,
        "plan.json": plan_json.dumps(plan),
        "second.json": plan_json.dumps(second),
        "offer.json": offer_json.dumps(offer_for({"A": plan})),
        "report.json": report_bytes(plan).decode(),
    }
    folder.mkdir()
    (folder / "export.xlsx").write_bytes(export)
    for name, text in files.items():
        (folder / name).write_text(text)
    return Job(reloaded(row), user, "", folder)


def sell(job: Job) -> Job:
    row, user = job.row, job.user
    Order(row, user).accept()
    enter_stage(row=reloaded(row), stage="ordered", by=user)
    complete_steps(row, user, slice(DONE_STEPS))
    return replace(job, token=Path(client_link(row, user)).name)
