"""Reads the steps, prerequisites and scripts of a plan's work."""

import io
import zipfile

from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_zip import pack
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.work import work_stages
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of
from tests.support.builders import example

ISCSI = example("iscsi-2node-2025")


def text_of(plan, part=None, info=INFO):
    return "\n".join(texts_of(build_plan_document(plan, info, part)))


def blocks_of(plan, kind, part=None):
    sections = build_plan_document(plan, INFO, part).sections
    return [block for section in sections for block in section.body if isinstance(block, kind)]


def steps_of(plan):
    return [step for stage in work_stages(plan) for step in stage.steps]


def kit_scripts(plan):
    with zipfile.ZipFile(io.BytesIO(pack(plan, INFO, b""))) as kit:
        return {name: kit.read(name) for name in kit.namelist() if ".ps" in name}


def asked(plan):
    needs = (need for found in prerequisites(plan).values() for need in found)
    return {need.what: " ".join(need.values) for need in needs}


def step_of(plan, key):
    return next(step for phase in steps(plan) for step in phase.steps if step.key == key)
