"""Writes the product's results to text files: ``.venv/bin/python -m bench.results FOLDER``.

To show that a refactoring changes nothing, run it before and after, and compare the two folders
with ``diff -r``. It covers the examples and the generated clusters of the property tests.
"""

import argparse
import io
import json
import os
import zipfile
from collections.abc import Callable, Iterator
from pathlib import Path

import django

import clusterwright
from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.followed import describe_followed
from planner.engine.designer.questions.question import AnswersError
from planner.engine.documents.build_plan import annex, build_plan
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal import preparation
from planner.engine.rules import check
from tests.support.builders import EXAMPLES, example
from tests.support.clusters import any_cluster, seeded
from tests.support.offers import TODAY, offer_for

CLUSTERS = 200
INFO = DocumentInfo(made_on=TODAY.isoformat(), rule_pack="pack")


def plan_file(plan: Plan) -> Iterator[str]:
    yield plan_json.dumps(plan)


def edits(plan: Plan) -> Iterator[str]:
    """Yield the plan after every step in a series of edits, made in a grid and in the wizard."""
    from tests.designer.actions import ACTIONS

    if not plan.vms:
        return
    random = seeded(plan_json.dumps(plan))
    for choose_action in random.sample(ACTIONS, len(ACTIONS)):
        before, action = plan, choose_action(plan, random)
        yield choose_action.__name__
        if action.edited:
            plan = design(before, as_entered(before, action.edited))
            yield plan_json.dumps(plan)
        if action.answers:
            try:
                plan = change_answers(before, answers_of(before).given(**action.answers))
            except AnswersError as error:
                yield error.message
            yield plan_json.dumps(plan)
        yield str(describe_followed(before, plan))


def findings(plan: Plan) -> Iterator[str]:
    yield json.dumps(clusterwright.check(plan, date=TODAY).as_json(), indent=1)


def recommendation(plan: Plan) -> Iterator[str]:
    result = clusterwright.recommend(plan, date=TODAY)
    yield json.dumps(result.as_json(), indent=1)
    yield plan_json.dumps(result.plan)


def build_documents(plan: Plan) -> Iterator[str]:
    report = check(plan, today=INFO.made_on)
    yield document_html(build_plan(plan, report, INFO))
    yield document_html(annex(plan, report, INFO))


def build_kit(plan: Plan) -> Iterator[str]:
    for name, content in script_folder(plan).items():
        yield name
        yield content.decode()
    with zipfile.ZipFile(io.BytesIO(clusterwright.registers(plan, date=TODAY))) as workbook:
        for name in workbook.namelist():
            yield workbook.read(name).decode()


def proposal(plan: Plan) -> Iterator[str]:
    plans = {"A": plan}
    offer = offer_for(plans)
    prepared = preparation.prepare(offer, plans, INFO)
    if prepared.obstacles:
        for obstacle in prepared.obstacles:
            yield obstacle.finding.message if obstacle.finding else str(obstacle)
        return
    yield from preparation.remarks(offer, prepared)
    yield document_html(preparation.document(prepared, INFO))


RESULTS: dict[str, Callable[[Plan], Iterator[str]]] = {
    "plan": plan_file,
    "edits": edits,
    "findings": findings,
    "recommendation": recommendation,
    "build-plan": build_documents,
    "build-kit": build_kit,
    "proposal": proposal,
}


def named_plans(cluster_count: int) -> Iterator[tuple[str, Plan]]:
    for file in sorted(EXAMPLES.glob("*.json")):
        yield file.stem, example(file.stem)
    for seed in range(cluster_count):
        yield f"cluster-{seed:03}", any_cluster(seed)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--clusters", type=int, default=CLUSTERS)
    parser.add_argument("--only", nargs="+", choices=RESULTS, default=list(RESULTS))
    arguments = parser.parse_args()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "planner.settings")
    django.setup()
    arguments.folder.mkdir(parents=True, exist_ok=True)
    for name, plan in named_plans(arguments.clusters):
        for kind in arguments.only:
            text = "\n".join(RESULTS[kind](plan))
            (arguments.folder / f"{name}.{kind}.txt").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
