"""The name of a change covers all of its major work."""

import pytest

from planner.engine.designer.changes.change_request import apply_request, read_request
from planner.engine.documents.proposal.english.options import option_names
from tests.support.running import running_cluster


@pytest.mark.parametrize(
    "requests",
    [
        {
            "A new storage array": ("array", None),
            "Two new servers, a new storage array and Windows Server 2025": ("servers,array", None),
            "An upgrade to Windows Server 2025": ("", 2025),
        },
        {
            "Two new servers": ("servers", 2022),
            "Two new servers and a new switch": ("servers,switches", 2022),
        },
    ],
)
def test_name_includes_the_work_that_other_options_share(requests):
    today = running_cluster()
    plans = {
        name: apply_request(today, read_request(hardware, version, 0))
        for name, (hardware, version) in requests.items()
    }

    assert list(option_names(plans).values()) == list(requests)
