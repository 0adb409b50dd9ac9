"""Benchmark of importing 4,900 VMs, and of View and print for a cluster that lacks memory.

    .venv/bin/python -m bench.large_workloads [--rounds 3]

The import goes into a plan from the wizard, and counts from the upload to the saved plan. Each
measurement runs in a new fork, after a small workload has loaded the modules and templates.

Exits with status 1 if the lack of memory more than doubles the CPU time of View and print.
"""

import argparse
import compileall
import random
import resource
import sys
from collections import defaultdict
from multiprocessing import get_context
from pathlib import Path
from statistics import median

from bench.limits import Pages
from bench.vm_import import build_rvtools_workbook, seconds
from planner.engine.designer.quick_start import quick_start

CHECKOUT = Path(__file__).resolve().parent.parent
IMPORTED_VMS = 4900
PRINTED_VMS = 400
NODE_GIB = {"short": 512, "enough": 1024}
IMPORTS = ("list.csv", "rvtools.xlsx")
MAX_PRINT_RATIO = 2


def vm_list(vms: int) -> bytes:
    """Return a .csv file with VMs of 4 to 32 GiB. The first 400 need about 7 TiB."""
    chance = random.Random(1)  # noqa: S311 - no secret
    lines = ["Name,vCPUs,Memory (GiB),Disks (GiB)"]
    for number in range(vms):
        vcpus = chance.choice((2, 4, 8))
        memory = chance.randint(4, 32)
        lines.append(f"SRV-{number:05},{vcpus},{memory},80;{chance.randrange(50, 300)}")
    return "\n".join(lines).encode()


def import_file(pages: Pages, answers: dict, name: str, vms: int) -> tuple[str, dict[str, float]]:
    """Import VMs into a new plan, and return its code and the CPU seconds of each step."""
    from django.core.files.uploadedfile import SimpleUploadedFile

    from planner.models import VmImport
    from planner.services.background.worker import run_batch
    from planner.services.plans.saving import create_plan
    from tests.support.pages import form_data

    content = vm_list(vms) if name.endswith(".csv") else build_rvtools_workbook(vms, small=True)
    row = create_plan(team=pages.team, plan=quick_start(answers), by=pages.user)
    start = f"/plans/{row.code}/requirements/import-vms/"
    upload = {"file": SimpleUploadedFile(name, content)}
    steps = {"read": seconds(lambda: pages.client.post(start, upload)) + seconds(run_batch)}
    url = f"{start}{VmImport.objects.get().code}/"
    form = {}
    steps["preview"] = seconds(lambda: form.update(form_data(pages.client.get(url), "apply")))
    steps["save"] = seconds(lambda: pages.client.post(url, form))
    if VmImport.objects.exists():
        raise RuntimeError("The import was refused.")
    return row.code, steps


def view_and_print(pages: Pages, nodes: int, node_gib: int, vms: int) -> dict[str, float]:
    from django.urls import reverse

    answers = {"nodes": nodes, "server": f"2 x 32 cores, {node_gib} GB"}
    code, _ = import_file(pages, answers, "list.csv", vms)

    def request() -> None:
        if pages.client.get(reverse("plan-documents-print", args=[code])).status_code != 200:
            raise RuntimeError("The page was refused.")

    return {"page": seconds(request)}


def start_server() -> Pages:
    """Load the modules and templates, and tune Python as the web server does."""
    pages = Pages()
    from planner import web_server

    view_and_print(pages, 2, 512, 10)
    web_server.when_ready(None)
    return pages


def peak_mib() -> float:
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024


def measure(pages: Pages, case: str) -> dict[str, float]:
    """Return the CPU seconds of a case, in total and by step, and the process's peak memory."""
    start_mib = peak_mib()
    if case in IMPORTS:
        _, steps = import_file(pages, {}, case, IMPORTED_VMS)
    else:
        steps = view_and_print(pages, 16, NODE_GIB[case], PRINTED_VMS)
    memory = {"MiB": peak_mib(), "added MiB": peak_mib() - start_mib}
    return {"seconds": sum(steps.values()), **steps, **memory}


def measure_in_fork(pages: Pages, case: str) -> dict[str, float]:
    context = get_context("fork")
    results = context.SimpleQueue()
    child = context.Process(target=lambda: results.put(measure(pages, case)))
    child.start()
    child.join()
    if child.exitcode:
        raise SystemExit(f"The {case} case failed.")
    sample: dict[str, float] = results.get()
    return sample


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=3)
    rounds = parser.parse_args().rounds
    compileall.compile_dir(CHECKOUT / "planner", quiet=1)  # Readers never write bytecode.
    pages = start_server()
    samples = defaultdict(list)
    for case in [*IMPORTS, *NODE_GIB] * rounds:
        samples[case].append(measure_in_fork(pages, case))

    totals = {}
    for case, results in samples.items():
        medians = {key: median(result[key] for result in results) for key in results[0]}
        print(f"{case}: {', '.join(f'{key} {value:.2f}' for key, value in medians.items())}")
        totals[case] = medians["seconds"]
    ratio = totals["short"] / totals["enough"]
    print(f"View and print: ratio {ratio:.2f} (goal: {MAX_PRINT_RATIO} or less)")
    return int(ratio > MAX_PRINT_RATIO)


if __name__ == "__main__":
    sys.exit(main())
