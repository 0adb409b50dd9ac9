"""Benchmark of the wizard's live drawing and checks: ``.venv/bin/python -m bench.wizard``.

Starts the service as ``bin/serve`` does, and posts each step's form as htmx does while a user
types. No two requests have the same answers, so that none is served from a cache, and most of them
also change the design. Warm-up requests are not counted. Exits with status 1 if the 95th percentile
of a step exceeds the limit for its workload.

A step without an entry in ``ANSWERS`` is posted unchanged. Its row says so, because caches may make
it look faster than it is.
"""

from __future__ import annotations

import argparse
import gzip
import os
import platform
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from statistics import median, quantiles
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers, derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.stages.vms import vm_row
from planner.engine.importers.vms.files import read_inventory
from planner.engine.schema import Vm
from planner.engine.sizing.vms import imported_plan
from tests.support.pages import form_data
from tests.support.service import Browser, Service, installation

REQUESTS = 40
MIN_REQUESTS = 20
WARM_UP = 3
HTMX = {"HX-Request": "true", "Accept-Encoding": "gzip"}
THREE_SIZES = (
    vm_row(name="Small", count=160, vcpus=2, memory_gib=8, disk_gib=100),
    vm_row(name="Medium", count=32, vcpus=4, memory_gib=16, disk_gib=200),
    vm_row(name="Large", count=8, vcpus=8, memory_gib=64, disk_gib=500),
)
Fields = dict[str, Any]


def imported(count: int) -> tuple[Vm, ...]:
    """Return the VMs of an imported list in which no two VMs have the same size."""
    rows = (f"SRV-{n:04},{2 + n % 3 * 2},{4 + n % 13},{60 + n / 10:g}" for n in range(count))
    text = "\n".join(["Name,vCPUs,Memory (GiB),Disk (GiB)", *rows])
    return imported_plan(read_inventory(text.encode()), "2025").vms


@dataclass(frozen=True, slots=True)
class Workload:
    """The VMs and nodes of a plan, and the limit for its updates at the 95th percentile."""

    name: str
    vms: Callable[[], Sequence[Vm]]
    nodes: int
    limit_ms: int
    has_baseline: bool = False
    rooms: tuple[str, ...] = ()

    def plan(self) -> Plan:
        plan = derive(default_answers(vms=tuple(self.vms()), nodes=self.nodes, rooms=self.rooms))
        if not self.has_baseline:
            return plan
        return start_change(
            change_answers(plan, answers_of(plan).given(scenario="existing_cluster", switches=2))
        )


WORKLOADS = (
    Workload("200 VMs in three sizes", lambda: THREE_SIZES, 4, 150),
    Workload("200 imported VMs", lambda: imported(200), 4, 300),
    Workload("2,000 imported VMs", lambda: imported(2000), 32, 1500),
    Workload("2 rooms, 200 in 3 sizes", lambda: THREE_SIZES, 4, 150, rooms=("North", "South")),
    Workload("Change, 200 in 3 sizes", lambda: THREE_SIZES, 4, 150, has_baseline=True),
    Workload("Change, 200 imported", lambda: imported(200), 4, 300, has_baseline=True),
    Workload("Change, 2,000 imported", lambda: imported(2000), 32, 1500, has_baseline=True),
)


def in_turn(number: int, *values: Any) -> Any:
    return values[number % len(values)]


def project(shown: Fields, number: int) -> Fields:
    return {"client": f"Client {number}", "windows_server": in_turn(number, "2025", "2022", "2019")}


def workload(shown: Fields, number: int) -> Fields:
    sizes = [name for name in shown if name.endswith("_memory_gib")]
    memory = {name: float(shown[name][0]) + number / 100 for name in sizes}
    return {**memory, "growth_other": 10 + number / 10}


def nodes(shown: Fields, number: int) -> Fields:
    method = {"servers": "known"} if "servers" in shown else {}  # A change has only the table.
    return {
        **method,
        "server_1_count": int(shown["server_1_count"][0]) + number % 2,
        "server_1_memory": 1280 + number,
    }


def storage(shown: Fields, number: int) -> Fields:
    file_server = [] if "arrays" in shown else ["smb"]  # It cannot span two rooms.
    return {
        "storage": in_turn(number, "iscsi", "fibre_channel", *file_server),
        "capacity": 900 + number,
    }


def networking(shown: Fields, number: int) -> Fields:
    return {
        "card_1_name": f"Slot {number}",
        "card_1_ports": in_turn(number, 1, 2, 2, 4, 4),
        "card_2_ports": in_turn(number, 1, 1, 2, 2, 4),
        "switches": in_turn(number, 1, 2, 4),
    }


def added_ports(shown: Fields, number: int) -> Fields:
    """Keep the existing ports, because a change does not move their traffic by itself."""
    ports = {"card_1_ports": in_turn(number, 2, 4), "card_2_ports": in_turn(number, 2, 2, 4, 4)}
    return networking(shown, number) | ports


def addresses(shown: Fields, number: int) -> Fields:
    return {"node_names": f"S{number}-HV01", "subnet": f"10.{number // 256}.{number % 256}.0/24"}


def certification(shown: Fields, number: int) -> Fields:
    status = in_turn(number, "certified", "not_certified")
    return {"server_1_model": f"Model {number}", "nic_1_status": status}


def unchanged(shown: Fields, number: int) -> Fields:
    return {}


# By slug, a function from the form's present values and a request's number to its answers.
ANSWERS = {
    "project": project,
    "workload": workload,
    "nodes": nodes,
    "storage": storage,
    "networking": networking,
    "addresses": addresses,
    "certification": certification,
}
CHANGE_ANSWERS = ANSWERS | {"networking": added_ports}


def measure(
    browser: Browser, path: str, answer: Callable[[Fields, int], Fields], count: int
) -> Iterator[float]:
    """Yield the milliseconds that each of ``count`` updates of the step at ``path`` takes."""
    shown = form_data(browser.page(path))  # The connection may have idled out during the last step.
    htmx = Browser(browser.port, browser.cookies, HTMX)
    for number in range(1, WARM_UP + count + 1):
        answers = answer(shown, number)
        if unasked := answers.keys() - shown.keys():
            raise SystemExit(f"{path} does not ask for {sorted(unasked)}")
        start = time.perf_counter()
        response = htmx.ask(path, shown | answers)
        took_ms = 1000 * (time.perf_counter() - start)
        if response.status != 200 or b"<svg" not in gzip.decompress(response.content):
            raise SystemExit(f"{path} drew nothing for {answers} (status {response.status})")
        if number > WARM_UP:
            yield took_ms
    htmx.close()


def create_plans(workloads: Sequence[Workload]) -> tuple[dict[str, str], list[str]]:
    """Create a user and a plan for each workload; return the session cookie and the plans' URLs."""
    from django.conf import settings
    from django.test import Client

    from planner import models
    from planner.services.plans.today import create_project

    team = models.Team.objects.create(name="Bench")
    user = models.User.objects.create(email="bench@example.com")
    models.Membership.objects.create(team=team, user=user, role=models.Role.OWNER)
    rows = [create_project(team=team, plan=each.plan(), by=user) for each in workloads]
    client = Client()
    client.force_login(user)
    name = settings.SESSION_COOKIE_NAME
    return {name: client.cookies[name].value}, [f"/plans/{row.code}/" for row in rows]


def report(browser: Browser, plan: str, load: Workload, count: int) -> bool:
    """Print a row for each step of a plan, and return whether all of them are within the limit."""
    from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS

    slugs = [step.slug for step in WITH_QUESTIONS]
    if unknown := ANSWERS.keys() - slugs:
        raise SystemExit(f"The wizard does not have the steps {sorted(unknown)}")
    is_within = True
    for slug in slugs:
        answer = (CHANGE_ANSWERS if load.has_baseline else ANSWERS).get(slug, unchanged)
        took_ms = list(measure(browser, f"{plan}wizard/{slug}/", answer, count))
        p95_ms = quantiles(took_ms, n=20, method="inclusive")[-1]
        is_within &= p95_ms <= load.limit_ms
        figures = f"{median(took_ms):8.0f}{p95_ms:8.0f}{load.limit_ms:8}"
        remark = "" if slug in ANSWERS else "  (unchanged answers)"
        print(f"{load.name:24}{load.nodes:5}  {slug:14}{figures}{remark}", flush=True)
    return is_within


def main() -> None:
    """Run the benchmark, and print the response times in milliseconds."""
    parser = argparse.ArgumentParser(description="Measure the wizard's live updates.")
    parser.add_argument(
        "--requests", type=int, default=REQUESTS, help=f"per step, at least {MIN_REQUESTS}"
    )
    count = max(MIN_REQUESTS, parser.parse_args().requests)
    print(
        f"Python {platform.python_version()}, {count} requests per step, {os.cpu_count()} "
        f"processors, load {os.getloadavg()[0]:.1f} at the start. Times are in milliseconds.\n"
    )
    print(f"{'workload':24}{'nodes':>5}  {'step':14}{'median':>8}{'p95':>8}{'limit':>8}")
    with installation():
        cookies, plans = create_plans(WORKLOADS)
        service = Service()
        browser = Browser(service.port, cookies)
        service.start()
        try:
            service.wait(browser, plans[0])
            results = [report(browser, *each, count) for each in zip(plans, WORKLOADS, strict=True)]
        finally:
            browser.close()
            service.end()
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
