"""On an option's Questions page, an answer about what the client has corrects Today."""

import pytest
from django.urls import reverse

from clusterwright import quick_start
from planner.engine.change_plan import change_plan
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.stored_baseline import starts_from
from planner.engine.designer.changes import planned_changes
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from planner.models import ClientQuestion, Guest
from planner.services.links import client_questions
from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import create_project
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.question_list import form_topics
from tests.support.builders import example
from tests.support.pages import form_data
from tests.support.projects import accept, release, reloaded
from tests.web.design.pages import browser_of

ANSWERS = {
    "update_source": "WSUS",
    "backup_product": "Veeam",
    "monitoring": "Zabbix",
    "dns_servers": "192.0.2.53",
    "update_level": "20348.4000",
    "secure_boot_2023": "yes",
    "vendor": "Contoso",
    "model": "M100",
    "driver": "4.2",
    "firmware": "7.1",
    "serial": "SN{index}",
    "rack": "R1",
    "rack_unit": "{index}",
    "usable_gib": "30000",
    "cores_per_socket": "24",
    "memory_gib": "768",
}
CLUSTERS = {
    "guessed": lambda: quick_start({"scenario": "existing_cluster", "windows_server": "2022"}),
    "described": lambda: example("running-2node-2022"),
}


def advice(today):
    return recommend(today).plan


@pytest.fixture
def option(team, alice):
    return create_project(team=team, plan=planned_changes.add_node(CLUSTERS["guessed"]()), by=alice)


def plans(option):
    option.refresh_from_db()
    return snapshot(option.other_plans.get(is_today=True)), snapshot(option)


def open_question(web, option, slug):
    return web.get(reverse("plan-questions", args=[option.code]), {"q": slug})


def answer(web, page, *, follow=True, **answers):
    """Fill in every empty field of a question, and save it."""
    data = form_data(page)
    for index, (key, value) in enumerate(page.context["form"].values.items()):
        # A new server's processor does decide whether the VMs can live migrate to it.
        names_processor = page.context["question"].hardware and "processor" in value.places[0]
        if not (names_processor or any(data.get(key, ()))):
            data[key] = (ANSWERS | answers)[value.field].format(index=index)
    return web.post(page.request["PATH_INFO"], data, follow=follow)


def work_of(plan):
    return [(task.kind, task.subject, task.downtime) for task in change_plan(plan).tasks]


@pytest.mark.very_slow
@pytest.mark.parametrize(
    ("cluster", "change"),
    [
        ("described", advice),
        ("guessed", planned_changes.add_node),
        ("guessed", planned_changes.replace_servers),
    ],
)
def test_answering_every_open_question_plans_no_work(web, team, alice, cluster, change):
    option = create_project(team=team, plan=change(CLUSTERS[cluster]()), by=alice)
    plan = snapshot(option)
    work = work_of(plan)

    for topic in form_topics(plan, check(plan).all_findings, PlanLinks(plan, option.code)):
        response = answer(web, open_question(web, option, topic.slug), follow=False)
        assert response.status_code == 302, topic.slug
        today, plan = plans(option)
        assert work_of(plan) == work, topic.slug
        assert starts_from(plan, today)

    assert today.operations.update_source == plan.operations.update_source == "WSUS"
    assert all(node.serial for node in plan.nodes)
    for node in today.nodes:
        kept = plan.node_by_name.get(node.name.casefold())
        assert node.serial == (kept.serial if kept else None)


def test_answer_that_equals_the_guess_settles_it_in_today(web, option):
    memory_gib = snapshot(option).nodes[0].memory_gib

    answer(web, open_question(web, option, "nodes"), memory_gib=f"{memory_gib:g}")

    assert all("memory" not in guessed_topics(plan) for plan in plans(option))


def test_accepted_option_receives_its_own_answer(web, option, alice):
    create_first_offer(row=option.proposal_plan, by=alice)
    accept(release(reloaded(option).proposal_plan, alice), alice, "A")
    assert reloaded(option).project.chosen == option

    answer(web, open_question(web, option, "domain"))

    today, plan = plans(option)
    assert plan.directory.dns_servers == today.directory.dns_servers == ("192.0.2.53",)
    assert starts_from(plan, today)


def test_stale_answer_does_not_replace_a_newer_one(web, option):
    page = open_question(web, option, "operation")
    answer(web, page)

    response = answer(web, page, update_source="Intune")

    assert response.context["chooser"]
    assert [plan.operations.update_source for plan in plans(option)] == ["WSUS", "WSUS"]


def test_reviewed_answer_from_a_link_corrects_today(web, alice, option):
    question = ClientQuestion(places=["directory"], field="dns_servers")
    link, _ = client_questions.create_question_link(
        row=option, by=alice, owner="client", label="Client", days=7, questions=[question]
    )
    answers = {question.pk: client_questions.Answer(["192.0.2.9"])}
    client_questions.save_answers(link=link, answers=answers, who="Jan", page="/")

    answer(web, open_question(web, option, f"domain-of-{link.pk}"))

    today, _ = plans(option)
    assert today.directory.dns_servers == ("192.0.2.9",)
    assert link.questions.get().revision == option.version


def test_guest_of_an_option_changes_neither_today_nor_the_work(option, django_user_model):
    guest = django_user_model.objects.create_user(email="guest@example.org")
    Guest.objects.create(plan=option, user=guest, role="editor")
    web = browser_of(guest)
    old_today, old_plan = plans(option)

    answer(web, open_question(web, option, "operation"))
    refusal = answer(web, open_question(web, option, "nodes"))

    today, plan = plans(option)
    assert (today, work_of(plan)) == (old_today, work_of(old_plan))
    assert plan.operations.update_source == "WSUS"
    assert refusal.context["form"].non_field_errors()
    assert ["768"] in form_data(refusal).values()


def test_guessed_list_is_entered_in_today(web, option):
    today = option.other_plans.get(is_today=True)

    ((_, place),) = open_question(web, option, "switches").context["lists"]

    assert str(today.code) in place.url
