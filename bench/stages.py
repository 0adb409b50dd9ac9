"""Benchmark of the stages' marks and the guided build: ``.venv/bin/python -m bench.stages FOLDER``.

``FOLDER`` is a checkout of the version to compare with, such as one that ``git worktree add`` made.
Each version runs in a process of its own, and the two take turns, so that both meet the same load.
Prints median CPU times, and exits with status 1 if a wizard step or Plans takes over a tenth more
than in that version, or selecting a build step over 1.5 times as long as a wizard step.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import replace
from functools import partial
from itertools import count, cycle
from pathlib import Path
from statistics import median

REQUESTS, WARM_UP = 77, 7
MAX_GROWTH, MAX_BUILD_STEP = 1.1, 1.5
LISTED_PLANS = 25
FEW_VMS, MANY_VMS = "30 x 2/8/80", "160 x 2/8/100; 32 x 4/16/200; 8 x 8/64/500"
JOBS = {  # the scenario, the VMs, whether a proposal was accepted, and the number of done steps
    "New cluster": ("new_cluster", FEW_VMS, False, 0),
    "New cluster, sold, building": ("new_cluster", FEW_VMS, True, 18),
    "200 VMs, migrating": ("vmware_migration", MANY_VMS, False, 18),
    "200 VMs, sold, migrating": ("vmware_migration", MANY_VMS, True, 18),
}
Request = Callable[[], float]


def prepare_requests() -> dict[str, Request]:
    """Store the jobs, using only what version 1.8.0 has too. A request returns its CPU time."""
    from bench.memory import in_memory

    team, user = in_memory()
    from django.conf import settings
    from django.test import Client, override_settings

    from planner.designer.quick_start import quick_start
    from planner.documents.build_progress import step_progress
    from planner.models import Membership, Plan as PlanRow
    from planner.services.build_records import mark_tasks_complete
    from planner.services.offers.options import first_option
    from planner.services.offers.storing import create_offer
    from planner.services.plans.saving import create_plan
    from planner.web.wizard.steps import WITH_QUESTIONS
    from tests.support.offers import offer_for
    from tests.support.projects import accept, release, save

    plain = {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"}
    no_mail = {"default": {"BACKEND": "django.core.mail.backends.dummy.EmailBackend"}}
    storages = {**settings.STORAGES, "staticfiles": plain}
    override_settings(STORAGES=storages, MAILERS=no_mail).enable()
    Membership.objects.create(team=team, user=user, role="owner")
    web = Client(headers={"Host": "localhost"})
    web.force_login(user)
    numbers = count()

    def view(path: str) -> float:
        start = time.process_time()
        status = web.get(path).status_code
        if status != 200:
            raise SystemExit(f"{path} answered with status {status}.")
        return (time.process_time() - start) * 1000

    def view_after_save(row: PlanRow, path: str) -> float:
        save(row, user, lambda plan: replace(plan, notes=f"Note {next(numbers)}"))
        return view(path)

    def sell(row: PlanRow) -> None:
        offer = offer_for({"A": row.document}, options=(first_option(row),))
        create_offer(row=row, offer=offer, by=user)
        accept(release(row, user), user, "A")

    def view_in_turn(paths: list[str]) -> Request:
        remaining = cycle(paths)
        return lambda: view(next(remaining))

    requests: dict[str, Request] = {}
    jobs = list(JOBS.items())
    for index in range(LISTED_PLANS):
        name, (scenario, vms, is_sold, done_count) = jobs[index % len(jobs)]
        plan = quick_start({"client": f"Client {index}", "scenario": scenario, "vms": vms})
        row = create_plan(team=team, plan=plan, by=user)
        steps = [step for group in step_progress(row.document, []) for step in group.tasks]
        if is_sold:
            sell(row)
        done = [(step, place) for step in steps[:done_count] for place in step.places]
        mark_tasks_complete(row=row, done=done, by=user)
        root = row.get_absolute_url()
        wizard = [f"{root}{step.path}" for step in WITH_QUESTIONS]
        paths = [f"{root}documents/progress/?at={step.number}" for step in steps]
        requests[f"{name}: wizard step"] = view_in_turn(wizard)
        requests[f"{name}: build step"] = view_in_turn(paths)
        requests[f"{name}: wizard step after a save"] = partial(view_after_save, row, wizard[3])
    return {**requests, "Plans": partial(view, "/plans/")}


def answer_requests() -> None:
    requests = prepare_requests()
    print("\t".join(requests), flush=True)
    for line in sys.stdin:
        print(requests[line.strip()](), flush=True)


def start_worker(checkout: Path) -> subprocess.Popen[str]:
    return subprocess.Popen(  # noqa: S603
        [sys.executable, "-P", __file__, "--worker", str(checkout)],
        cwd=checkout,
        env={**os.environ, "PYTHONPATH": str(checkout)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )


def ask(worker: subprocess.Popen[str], name: str = "") -> str:
    assert worker.stdin and worker.stdout  # noqa: PT018
    if name:
        print(name, file=worker.stdin, flush=True)
    return worker.stdout.readline().strip() or sys.exit("A worker has stopped.")


def compare(earlier: Path) -> bool:
    """Print the times of both versions, and return whether every goal is met."""
    is_met = True
    with ExitStack() as stack:
        checkouts = (earlier.resolve(), Path(__file__).resolve().parent.parent)
        old, new = (stack.enter_context(start_worker(checkout)) for checkout in checkouts)
        ask(old)
        times: dict[str, float] = {}
        for name in ask(new).split("\t"):
            pairs = [(float(ask(old, name)), float(ask(new, name))) for _ in range(REQUESTS)]
            before, times[name] = map(median, zip(*pairs[WARM_UP:], strict=True))
            ratio = median(now / then for then, now in pairs[WARM_UP:])  # The steps differ.
            limit, basis = MAX_GROWTH, "the earlier version"
            if name.endswith("build step"):
                before = times[name.replace("build step", "wizard step")]
                ratio, limit, basis = times[name] / before, MAX_BUILD_STEP, "a wizard step"
            is_missed = ratio > limit and not name.endswith("after a save")
            is_met = is_met and not is_missed
            remark = f"{ratio:.2f} times {basis} ({before:.0f} ms){', missed' if is_missed else ''}"
            print(f"{name:50} {times[name]:5.0f} ms, {remark}")
    return is_met


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="a checkout of the version to compare with")
    parser.add_argument("--worker", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.worker:
        answer_requests()
    elif not compare(arguments.folder):
        sys.exit(1)


if __name__ == "__main__":
    main()
