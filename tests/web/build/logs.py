"""Writes and uploads the build logs of an example plan."""

from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.documents.build_steps import steps
from tests.importers.build_records import as_csv
from tests.support.builders import example

PLAN = example("iscsi-2node-2025")


NODE, OTHER = (node.name for node in PLAN.nodes)
STEPS = [step for phase in steps(PLAN) for step in phase.steps]


def a_line(row, step, node=NODE, **more):
    fingerprint = plan_json.fingerprint(plan_json.document(PLAN))
    values = {"Plan": fingerprint, "Node": node, "Step": step.number, "Title": step.title}
    return {**values, "Script": step.script, **more}


def a_record(*lines, name=f"record-{NODE}.csv"):
    return SimpleUploadedFile(name, as_csv(*lines).encode("utf-8-sig"))


def upload(web, row, *files):
    address = reverse("plan-steps", args=[row.code])
    return web.post(address, {"file": files}, follow=True)


def a_step(*, each_node=True, script=True):
    return next(e for e in STEPS if bool(e.nodes) == each_node and bool(e.script) == script)
