"""What is timed, taken from the tables of URLs and commands and from the Python API.

A route that only needs a plan or a team is requested as it is. Any other route, command or function
needs its arguments here, or a reason to be skipped.
"""

import re
from collections.abc import Callable, Iterator
from inspect import isfunction
from pathlib import Path
from typing import Any

from django.urls import URLPattern, URLResolver, get_resolver

import clusterwright
from bench.features.jobs import Job
from clusterwright import Plan, read
from planner.cli.parser import COMMANDS
from planner.services.clients.clients import client_key
from planner.web.parts.navigation import Page
from tests.support.policy import ROUTES
from tests.support.projects import reloaded

PARAMETER = re.compile(r"<\w+:(\w+)>")
ARGUMENTS: dict[str, Callable[[Job], dict[str, Any]]] = {
    "plan-diagram-svg": lambda _: {"picture": "network"},
    "plan-documents-release": lambda job: {"revision": reloaded(job.row).version},
    "plan-history-restore": lambda _: {"number": 1},
    "plan-item": lambda _: {"page": "servers", "kind": "nodes", "number": 1},
    "plan-item-new": lambda _: {"page": "servers", "kind": "nodes"},
    "plan-item-remove": lambda _: {"page": "servers", "kind": "nodes", "number": 1},
    "plan-proposal-send-pdf": lambda _: {"number": 1},
    "plan-proposal-send-withdraw": lambda _: {"number": 1},
    "plan-script": lambda _: {"script": "Build-node.ps1"},
    "rule": lambda _: {"rule_id": "certification.not-certified"},
    "shared": lambda job: {"token": job.token},
    "team-client": lambda job: {"client": client_key(job.row.client_name)},
    "team-client-archive": lambda job: {"client": client_key(job.row.client_name)},
    "get_revision": lambda _: {"number": 1},
}
QUERIES = {"search": "?query=SRV-0012&q=SRV-0012"}
BODIES = {  # the files that REST calls post
    "check_plan": "plan.json",
    "recommend_changes": "plan.json",
    "plan_changes": "plan.json",
    "create_plan_of_cluster": "report.json",
    "quick_start": "typed.json",
}
DOCUMENTS = ("build_plan", "build_plan_word", "build_kit", "proposal", "proposal_word")
SKIPPED = {
    "The navigation lists its pages": """plan-wizard plan-workload-tab plan-servers-tab
        plan-networks-tab plan-storage-tab plan-cluster-tab""",
    "It is timed as a document": """plan-pdf plan-export plan-documents-download plan-proposal-pdf
        plan-proposal-word plan-proposal-files shared-pdf get_document download_document""",
    "It leads to a page that is timed": "home my-team unsent wizard api-root",
    "It does not depend on the job": """setup join document-style verify-release team-logo
        team-library-entry team-client-erase team-recycle-bin-delete""",
    "bench.change_plan and bench.recommendation time a running cluster": """plan-change plan-today
        plan-today-update plan-changes plan-health plan-upgrade-method plan-vm-volumes""",
    "bench.large_workloads and bench.sizing time uploads": """plan-workload-reading
        plan-workload-import-review choose_servers import_registers""",
    "It is one step of an edit": """plan-tasks-wave plan-networks-layout plan-findings-fix
        plan-proposal-paper-order plan-assumption-review plan-proposal-send-withdraw-plan
        send_offer_dates release_offer""",
    "It shows one stored record that these jobs lack": """plan-access-link plan-questions-link asked
        plan-validation-report plan-validation-file plan-validation-remove
        plan-validation-as-built-report plan-validation-as-built-file
        plan-validation-as-built-remove get_release download_release get_share_link get_comment
        answer_client_reply reply_to_comment get_cluster_comparison""",
}
SKIPPED_COMMANDS = {"import": "It needs an installation", "export": "It needs an installation"}
COMMAND_ARGUMENTS = {
    "check": "plan.json --fail-on blocker",
    "recommend": "plan.json",
    "changes": "plan.json",
    "diff": "plan.json second.json",
    "forecast": "plan.json",
    "capacity": "plan.json",
    "survive": "plan.json",
    "vms": "export.xlsx",
    "size": "export.xlsx --servers servers.csv",
    "drift": "report.json plan.json",
    "read": "report.json",
    "quick-start": "answers.json",
    "pdf": "plan.json -o plan.pdf",
    "zip": "plan.json -o plan.zip",
    "netbox": "plan.json -o netbox.zip",
    "proposal": "plan.json --offer offer.json -o proposal.pdf",
    "schema": "",
    "rules": "",
    "coverage": "",
}
CALLS: dict[str, Callable[[Plan, Path], object]] = {
    "build_kit": lambda plan, _: clusterwright.build_kit(plan),
    "capacity": lambda plan, _: clusterwright.capacity(plan),
    "changes": lambda plan, _: clusterwright.changes(plan),
    "check": lambda plan, _: clusterwright.check(plan),
    "diff": lambda plan, folder: clusterwright.diff(plan, read(folder / "second.json")),
    "fail": lambda plan, _: clusterwright.fail(plan, f"node:{plan.nodes[0].name}"),
    "failures": lambda plan, _: clusterwright.failures(plan),
    "pdf": lambda plan, _: clusterwright.pdf(plan),
    "price": lambda plan, _: clusterwright.price(plan, {}),
    "quick_start": lambda _, folder: clusterwright.quick_start({"vms": "file:export.xlsx"}, folder),
    "read": lambda _, folder: read(folder / "plan.json"),
    "recommend": lambda plan, _: clusterwright.recommend(plan),
    "registers": lambda plan, _: clusterwright.registers(plan),
    "size": lambda _, folder: clusterwright.size(folder / "export.xlsx", folder / "servers.csv"),
    "word": lambda plan, _: clusterwright.word(plan),
    "write": lambda plan, _: clusterwright.write(plan),
}


def viewed_routes() -> dict[str, str]:
    """Map each URL pattern that can be timed to its name. Forms' actions and accounts cannot."""
    skipped = " ".join(SKIPPED.values()).split()
    names: dict[str, str] = {}
    for pattern, name in _routes(get_resolver().url_patterns):
        names.setdefault(pattern, name)  # The methods of a REST path have a name each.
    viewed = {}
    for pattern, name in names.items():
        is_action = name in ROUTES and (ROUTES[name].get is None or ROUTES[name].shown == 405)
        if not (is_action or name in skipped or pattern.startswith("account/")):
            viewed[pattern] = name
    return viewed


def _routes(
    patterns: list[URLPattern | URLResolver], prefix: str = ""
) -> Iterator[tuple[str, str]]:
    for entry in patterns:
        pattern = prefix + str(entry.pattern)
        if isinstance(entry, URLResolver):
            yield from _routes(entry.url_patterns, pattern)
        else:
            yield pattern, entry.name or ""


def lacking_arguments() -> list[str]:
    """Return the routes, commands and functions that are neither timed nor skipped."""
    lacking = []
    for pattern, name in viewed_routes().items():
        if name not in ARGUMENTS and set(PARAMETER.findall(pattern)) - {"code", "pk", "team"}:
            lacking.append(name)
    functions = {name for name in clusterwright.__all__ if isfunction(getattr(clusterwright, name))}
    commands = COMMANDS.keys() - SKIPPED_COMMANDS.keys()
    return [*lacking, *(commands - COMMAND_ARGUMENTS.keys()), *(functions - CALLS.keys())]


def url_of(pattern: str, name: str, job: Job) -> str:
    values = {"code": job.row.code, "pk": job.row.team_id, "team": job.row.team_id}
    if name in ARGUMENTS:
        values |= ARGUMENTS[name](job)
    path = PARAMETER.sub(lambda parameter: str(values[parameter[1]]), pattern)
    return f"/{path}{QUERIES.get(name, '')}"


def navigation_paths(pages: tuple[Page, ...]) -> Iterator[str]:
    for page in pages:
        yield page.path
        yield from navigation_paths(page.pages)
