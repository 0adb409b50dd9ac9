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
from tests.support.generated import count_cases, select_cases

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
# The chapters of these plans resemble those of another plan.
SIMILAR = {
    *("answers:2012-sas", "answers:2012r2-smb", "answers:2016-iscsi-5nic", "answers:2016-s2d"),
    *("answers:2019-fc-2nic", "answers:2019-sas", "answers:2022-export"),
    *("answers:2022-iscsi-2nic", "answers:2022-iscsi-7nic", "answers:2022-known-server"),
    *("answers:2022-lab-little-said", "answers:2022-two-kinds-of-nics", "answers:2025-fc-16nodes"),
    *("answers:2025-s2d-16nodes", "design:blades_2012r2", "design:converged_2012r2"),
    *("design:converged_direct_2025", "design:direct_fibre_2022", "design:direct_iscsi_2022"),
    *("design:eight_nodes_2012", "design:fibre_channel_2016"),
    *("design:fibre_channel_beside_iscsi_2022", "design:file_server_2012r2"),
    *("design:file_server_2016", "design:one_iscsi_subnet_2012r2"),
    *("design:roce_on_three_nodes_2022", "design:set_with_iscsi", "design:sixteen_nodes_2022"),
    *("design:switchless_three_2022", "design:three_nodes_2008r2", "design:vendor_team_2008r2"),
    *("existing_cluster:design:switchless_2022", "existing_cluster:design:two_sites"),
    *("existing_cluster:example:iscsi-2node-2025", "hyper_v_migration:example:iscsi-2node-2025"),
    *("vmware_migration:design:switchless_2022", "vmware_migration:example:article-3nic-iscsi"),
    "vmware_migration:example:iscsi-2node-2025",
}


def for_every_plan(test):
    """Run a test with the ``name`` of each plan in the corpus. All but the first four are slow."""
    return pytest.mark.sampled(len(FIRST))(pytest.mark.parametrize("name", NAMES)(test))


def for_distinct_plans(test):
    """Like ``for_every_plan``, for a test that writes whole chapters.

    Only exhaustive runs include the ``SIMILAR`` plans.
    """
    names = select_cases(NAMES, exhaustive_only=SIMILAR)
    return pytest.mark.sampled(len(FIRST))(pytest.mark.parametrize("name", names)(test))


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
