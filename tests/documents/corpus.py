"""The plans over which the document property tests run, and access to a document's text."""

import random
from dataclasses import fields, is_dataclass, replace
from functools import cache

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.work.prerequisites import team_sheets
from planner.engine.documents.content.blocks import Figure
from planner.engine.rules import check
from tests.designs import DESIGNS
from tests.designs.answered import answered
from tests.documents.conftest import INFO, example
from tests.sizing.answer_sets import DATA, SETS
from tests.support.builders import EXAMPLES
from tests.support.generated import count_cases

WIZARD_SEEDS = count_cases(120)
STORAGE_ANSWERS = {
    "2008r2": ("iSCSI, 12 TB", "FC, 12 TB"),
    "2012": ("iSCSI, 12 TB", "FC, 12 TB", "SAS, 12 TB", "SMB, 12 TB"),
    "2016": ("iSCSI, 20 TB", "FC, 20 TB", "SAS, 20 TB", "SMB, 20 TB", "S2D", "S2D"),
}


def random_answers(seed):
    """Return wizard answers that vary in everything that selects steps, tests or chapters."""
    chance = random.Random(seed)  # noqa: S311 -- designs to try, not a secret
    version = chance.choice(("2008r2", "2012", "2012r2", "2016", "2019", "2022", "2025", "2025"))
    storage = chance.choice(STORAGE_ANSWERS[max(e for e in STORAGE_ANSWERS if e <= version)])
    speed = 1 if version < "2012r2" else chance.choice((10, 25))
    is_pool = storage == "S2D"
    return {
        "client": "Fabrikam",
        "windows_server": version,
        "nodes": chance.choice((2, 2, 3, 4) if "SAS" in storage else (2, 2, 3, 4, 5, 8)),
        "nics": f"{chance.choice((2, 4) if is_pool else (2, 3, 4, 6))} x {speed}"
        + (chance.choice(("", " iWARP", " RoCE")) if is_pool else ""),
        "storage": storage,
        "vms": f"{chance.randint(2, 30)} x 2/4/80, {chance.randint(1, 3)} x 4/16/300",
        "domain": "ad.fabrikam.com, DNS 192.168.5.10 192.168.5.11",
        "lan": "192.168.10.0/24, gateway 192.168.10.254" + chance.choice(("", ", VLAN 20")),
    }


@cache
def plan_named(name):
    """Return a plan of the corpus, such as ``design:two_sites`` or ``wizard:3``."""
    source, _, key = name.partition(":")
    if source == "example":
        return example(key)
    if source == "design":
        return DESIGNS[key]()
    if source == "answers":
        return quick_start(SETS[key]["answers"], DATA)
    if source == "answered":
        return answered(
            key,
            domain="ad.fabrikam.com, DNS 192.168.5.10",
            lan="192.168.10.0/24, gateway 192.168.10.1",
        )
    if source == "wizard":
        return quick_start(random_answers(int(key)))
    return replace(plan_named(key), scenario=source)


# The first four differ the most, so that the everyday tests cover them.
FIRST = (
    "example:iscsi-2node-2025",
    "example:article-3nic-iscsi",
    "design:switchless_2022",
    "design:two_sites",
)
NAMES = tuple(
    dict.fromkeys(
        (
            *FIRST,
            *(f"example:{file.stem}" for file in sorted(EXAMPLES.glob("*.json"))),
            *(f"design:{name}" for name in DESIGNS),
            *(f"answers:{name}" for name in SETS),
            *("answered:6-lacp-teams", "answered:7-standby-controller"),
            *(f"wizard:{seed}" for seed in range(WIZARD_SEEDS)),
            *(f"vmware_migration:{name}" for name in FIRST),
            *(f"hyper_v_migration:{name}" for name in FIRST[:2]),
            *(f"existing_cluster:{name}" for name in FIRST),
        )
    )
)


def for_every_plan(test):
    """Run a test with the ``name`` of each plan in the corpus. All but the first four are slow."""
    return pytest.mark.sampled(len(FIRST))(pytest.mark.parametrize("name", NAMES)(test))


@cache
def document_named(name):
    """Return the build plan of a plan in the corpus."""
    plan = plan_named(name)
    return build_plan(plan, check(plan), INFO)


def texts_of(part):
    """Yield every text in a document, section or block, with ordinary spaces."""
    if isinstance(part, Figure):
        yield from texts_of(part.caption)
    elif isinstance(part, str):
        yield part.replace("\u00a0", " ").replace("\u202f", " ")
    elif isinstance(part, tuple):
        for each in part:
            yield from texts_of(each)
    elif is_dataclass(part):
        for each in fields(part):
            if each.name not in ("kind", "role", "mark", "logo", "tone", "swatch"):
                yield from texts_of(getattr(part, each.name))


def sheets_of(plan):
    """Return the teams' sheets in the order in which they are printed."""
    return tuple(team_sheets(plan, INFO))
