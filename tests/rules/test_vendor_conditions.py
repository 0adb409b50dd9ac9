import json
from datetime import date

import pytest

from planner.engine.rules.vendor_conditions import FILE, condition_for, vendor_conditions

KINDS = list(json.loads(FILE.read_text("utf-8")))


@pytest.mark.parametrize("kind", KINDS)
def test_every_vendor_condition_cites_https_source_with_read_date(kind):
    for condition in vendor_conditions(kind):
        assert condition.source.url.startswith("https://")
        assert date.fromisoformat(condition.source.read_on) <= date.today()  # noqa: DTZ011


@pytest.mark.parametrize(
    ("names", "vendor"),
    [
        (("IBM", "FlashSystem 5035"), "IBM"),
        ((None, "flash-system_5035"), "IBM"),
        (("Dell", "PowerStore 500T"), None),
        ((None, None), None),
    ],
)
def test_vendor_condition_lookup_ignores_case_and_separators(names, vendor):
    found = condition_for("iscsi_sessions", *names)

    assert (found and found.vendor) == vendor


@pytest.mark.parametrize(
    ("model", "found"),
    [
        ("Broadcom NetXtreme BCM5720 Gigabit", True),
        ("Broadcom 5719", True),
        ("HP NC326i", True),
        ("Broadcom NetXtreme II BCM5709C", False),
        ("Broadcom 57810S", False),
        ("Broadcom 57800S", False),
        ("HP NC365T", False),
    ],
)
def test_nic_with_faulty_vmq_is_recognized_by_model_name(model, found):
    assert bool(condition_for("vmq_faults", model)) is found
