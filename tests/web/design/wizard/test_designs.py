"""Ordinary clusters of clients, entered step by step."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.models import Nic
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS
from tests.web.design.designs import (
    DESIGNS,
    answer_file,
    checked_traffic,
    differences,
    fill,
    vm_cells,
)
from tests.web.design.pages import open_step

pytestmark = pytest.mark.django_db


def enter(page, name):
    for step in WITH_QUESTIONS:
        typed = DESIGNS[name].get(step.slug, {})
        if step.slug == "workload":
            typed = {page.name_of(label): value for label, value in vm_cells(name).items()}
        page = (fill(page, typed) if typed else page).submit()
        assert (page.summary, page.is_review) == ([], False), step.slug
    return page


@pytest.mark.parametrize("name", DESIGNS)
def test_design_gives_the_plan_of_its_answer_file_and_reopens_as_entered(web, first_step, name):
    row = enter(first_step, name).row

    plan = snapshot(row)
    assert differences(plan, name) == []
    networking = open_step(web, row, "networking")
    for slug, typed in DESIGNS[name].items():
        page = networking if slug == "networking" else open_step(web, row, slug)
        shown = page.values | {"traffic": checked_traffic(page)}
        assert {each: shown[each] for each in typed} == typed
        page.leave()
        assert page.row.version == row.version
    nodes = row.nodes.values_list("name", "processor_vendor", "memory_gib", "owned")
    assert list(nodes) == [(e.name, e.processor.vendor, e.memory_gib, e.owned) for e in plan.nodes]
    nics = Nic.objects.filter(node=row.nodes.first())
    assert [each.speed_gbps for each in nics] == [each.speed_gbps for each in plan.nodes[0].nics]
    roles = [
        {"storage" if e.traffic in ("iscsi", "smb") else e.traffic for e in nic.roles.all()}
        for nic in nics
    ]
    assert roles == [set(each.split()) for each in checked_traffic(networking)]


def test_mixed_processors_keep_the_nodes_step_marked(web, store):
    row = store(quick_start(answer_file("8-intel-and-amd")))

    assert open_step(web, row, "nodes").checks[0][0] == "Unsupported"
    for step in WITH_QUESTIONS:
        stops = open_step(web, row, step.slug).response.context["stops"]
        assert [each.slug for each in stops if each.mark.level == "unsupported"] == ["nodes"]
