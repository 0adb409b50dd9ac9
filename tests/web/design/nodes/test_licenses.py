"""The questions about the client's licenses, on the Nodes step and in answer files."""

import re

import pytest

from planner.engine import plan_json
from planner.engine.analysis.capacity.owned_licenses import unlicensed_cores
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import change_part
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import OwnedLicenses
from tests.support.licenses import ASSURED, cluster, owning, running
from tests.support.stored import now
from tests.web.design.pages import open_step

ANSWER = {"kind": "volume", "version": "2025", "edition": "datacenter", "cores": 64}
TYPED = {f"license_{name}": str(value) for name, value in ANSWER.items()}


def summary(page):
    return " ".join(page.texts("//*[@id='license-summary']"))


def test_answer_file_gives_the_licenses():
    plan = quick_start({"licenses": ANSWER})

    assert plan_json.loads(plan_json.dumps(plan)).licenses == OwnedLicenses(**ANSWER)


@pytest.mark.parametrize(
    ("key", "value"), [("cores", -8), ("cores", 1.5), ("kind", None), ("version", 7), ("packs", 2)]
)
def test_answer_file_names_the_invalid_field(key, value):
    with pytest.raises(AnswersError, match=f"“{key}”") as raised:
        quick_start({"licenses": ANSWER | {key: value}})

    assert raised.value.field == "licenses"


@pytest.mark.django_db
class TestNodesStep:
    def test_answers_are_saved_and_decide_the_edition(self, web, store):
        row = store(cluster("2025"))

        open_step(web, row, "nodes").save(**TYPED)

        assert now(row).licenses == OwnedLicenses(**ANSWER)
        assert now(row).nodes == cluster("2025").nodes
        page = open_step(web, row, "nodes")
        assert "needs 72 cores of Datacenter" in summary(page)
        assert "With the client's licenses, 8 cores are ordered." in summary(page)
        page.save(license_kind="")
        assert (now(row).licenses, now(row).edition) == (None, "standard")

    def test_edition_can_be_entered_and_suggested_again(self, web, store):
        row = store(cluster("2025"))

        open_step(web, row, "nodes").save(node_edition="datacenter")
        assert (now(row).edition, is_assumed(now(row), "edition")) == ("datacenter", False)
        open_step(web, row, "nodes").save(node_edition="")
        assert (now(row).edition, is_assumed(now(row), "edition")) == ("standard", True)

    def test_negative_cores_are_explained_and_nothing_is_lost(self, web, store):
        row = store(cluster())
        typed = TYPED | {"license_cores": "-8"}

        page = open_step(web, row, "nodes").submit(**typed)

        assert "Licensed cores" in str(page.summary)
        assert typed.items() <= dict(page.values).items()
        assert now(row) == cluster()

    def test_pool_refuses_standard(self, web, store):
        row = store(cluster("2025", storage="s2d"))

        page = open_step(web, row, "nodes").submit(node_edition="standard")

        assert "requires the Datacenter" in str(page.errors["node_edition"])

    def test_running_cluster_suggests_its_cores(self, web, store):
        page = open_step(web, store(owning(running(), ASSURED)), "nodes")

        assert page.suggested["license_cores"] == "72"


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("system", "owned", "missing"),
    [
        ("2022 datacenter", {"cores": 16}, 32),
        ("2022 datacenter", {"cores": 48}, 0),
        ("2022 datacenter", {}, 0),
        ("2022 standard", {"cores": 48}, 48),
        ("2022 standard", {"cores": 48, "edition": "datacenter"}, 0),
    ],
)
def test_running_cluster_names_the_cores_without_a_license(web, store, system, owned, missing):
    today = running(system, cores="1 x 16", vms="8 x 2/8/80")

    text = summary(open_step(web, store(owning(today, "volume", **owned)), "nodes"))

    assert re.findall(r"do not cover (\d+)", text) == ([str(missing)] if missing else [])


def test_licenses_of_an_unknown_edition_are_not_held_against_mixed_nodes():
    today = change_part(running(), "nodes/HV01", edition="standard")

    assert unlicensed_cores(owning(today, "volume", cores=500)) == 0
