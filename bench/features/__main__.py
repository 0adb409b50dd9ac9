"""Times every feature through every interface: ``.venv/bin/python -m bench.features``.

A first view follows a save that renames the cluster, or that changes a node's serial number. The
exit code is 1 if a page takes a second of CPU time, or if the process needs too much memory.
"""

from __future__ import annotations

import argparse
import re
import resource
import sys
import tempfile
import warnings
from pathlib import Path
from statistics import median
from typing import TYPE_CHECKING

from django.test import override_settings

from bench.vm_import import own_server

if TYPE_CHECKING:
    from bench.features.timers import Timers

MAX_PAGE_MS = 1000
MAX_MIB = 400
NO_MAIL = {"default": {"BACKEND": "django.core.mail.backends.dummy.EmailBackend"}}


def time_entries(timers: Timers, options: argparse.Namespace) -> bool:
    """Print the entries of a job, slowest first, and return whether its pages meet the goal."""
    rows = []
    for entry, timer in timers.by_name.items():
        if re.search(options.only, entry):
            is_slow = entry.startswith(("document", "command", "Python"))
            samples = [timer() for _ in range(1 if is_slow else options.rounds)]
            rows.append((*map(median, zip(*samples, strict=True)), entry))
    is_met = True
    print("   first  repeated")
    for first, repeated, entry in sorted(rows, reverse=True):
        is_missed = entry.startswith("page") and max(first, repeated) > MAX_PAGE_MS
        is_met &= not is_missed
        print(f"{first:8.0f}{repeated:10.0f}  {entry}{', missed' if is_missed else ''}")
    return is_met


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="for the VMs of the large job")
    parser.add_argument("--rounds", type=int, default=3, help="for each page, file and REST call")
    parser.add_argument("--only", default="", help="a pattern for the entries to time")
    parser.add_argument(
        "--edit", choices=("name", "serial"), default="name", help="what each save changes"
    )
    options = parser.parse_args()
    warnings.filterwarnings("ignore", "Review these remarks")
    results = []
    with own_server() as (web, user, team), tempfile.TemporaryDirectory() as folder:
        # These import the models, so Django must be set up.
        from bench.features import jobs
        from bench.features.entries import lacking_arguments
        from bench.features.timers import Timers
        from planner import web_server

        if lacking := lacking_arguments():
            sys.exit(f"Add arguments, or a reason to skip them, for: {', '.join(lacking)}")
        override_settings(ALLOWED_HOSTS=["*"], MAILERS=NO_MAIL, ACCOUNT_RATE_LIMITS=False).enable()
        web_server.when_ready(None)
        for nodes, vms in ((4, jobs.regular_vms()), (12, jobs.irregular_vms(1500, options.seed))):
            job = jobs.sell(jobs.create_draft(team, user, nodes, vms, Path(folder, str(nodes))))
            print(f"\n{nodes} nodes and {len(vms)} VMs, in milliseconds of CPU time")
            results.append(time_entries(Timers(job, web, options.edit), options))
    peak_mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024
    print(f"\nPeak memory: {peak_mib} MiB of {MAX_MIB}")
    return int(not all(results) or peak_mib > MAX_MIB)


if __name__ == "__main__":
    sys.exit(main())
