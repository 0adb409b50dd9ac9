"""Failures in a cluster whose sites are only partly joined by planned site links."""

from itertools import permutations

import pytest

from planner.engine.analysis.failures.prerequisites import failure_prerequisites
from planner.engine.schema import Quorum, Site, SiteLink, Witness
from tests.analysis.failures.designs import fail
from tests.support.builders import a_node, a_plan


@pytest.mark.parametrize(("first", "second", "third"), list(permutations("ABC")))
def test_failures_follow_the_assumed_site_link_whatever_the_sites_are_called(first, second, third):
    plan = a_plan(
        a_node("HV01", site=first),
        a_node("HV02", site=second),
        a_node("HV03", site=third),
        sites=(Site(name="Archive"), Site(name=first), Site(name=second), Site(name=third)),
        site_links=(
            SiteLink(name="WAN", a=first, b=second),
            SiteLink(name="Backup", a="Archive", b=first),
        ),
        quorum=Quorum(witness=Witness(type="none")),
    )
    assumed_link = f"A site link connects {' and '.join(sorted((first, third)))}"

    assert assumed_link in [prerequisite.text for prerequisite in failure_prerequisites(plan)]
    assert fail(plan, "link:WAN").nodes_up == ("HV01", "HV03")
    assert fail(plan, f"site:{second}").keeps_quorum
    assert fail(plan, "link:Backup").nodes_up == ("HV01", "HV02", "HV03")
