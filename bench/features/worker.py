"""Times the entries that it is sent, with the code of the checkout in which it runs.

Each line of its input is a JSON list of a job and an entry. Without an entry, it lists the job's.
"""

import io
import json
import resource
import sys
import tempfile
import warnings
from functools import cache
from pathlib import Path

from bench.vm_import import own_server

NO_MAIL = {"default": {"BACKEND": "django.core.mail.backends.dummy.EmailBackend"}}


def main() -> None:
    seed = int(sys.argv[1])
    answers, sys.stdout = sys.stdout, io.StringIO()  # Version 1.9.0 prints its emails.
    warnings.filterwarnings("ignore", "Review these remarks")
    with own_server() as (web, user, team), tempfile.TemporaryDirectory() as folder:
        from django.test import override_settings

        from bench.features import jobs
        from bench.features.timers import Timers
        from planner import web_server

        override_settings(ALLOWED_HOSTS=["*"], MAILERS=NO_MAIL, ACCOUNT_RATE_LIMITS=False).enable()
        web_server.when_ready(None)
        sizes = {
            "small": (4, jobs.regular_vms()),
            "medium": (12, jobs.irregular_vms(800, seed)),
            "large": (12, jobs.irregular_vms(1500, seed)),
        }

        @cache
        def timers_of(name: str) -> Timers:
            size, _, state = name.partition(" ")
            nodes, vms = sizes[size]
            job = jobs.create_draft(team, user, nodes, vms, Path(folder) / name)
            if state == "with own lines":
                job = jobs.add_own_lines(job)
            return Timers(job if state else jobs.sell(job), web)

        for line in sys.stdin:
            job_name, entry = json.loads(line)
            timers = timers_of(job_name).by_name
            answer = timers[entry]() if entry else list(timers)
            peak_mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024
            print(json.dumps([answer, peak_mib]), file=answers, flush=True)


if __name__ == "__main__":
    main()
