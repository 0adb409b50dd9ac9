import pytest

from planner.engine.core.text.update_level import Update, parse_update_level

DECEMBER_2025 = Update(2512, 5072033, 7462)


@pytest.mark.parametrize(
    "text",
    [
        *("2025-11", "2025-11 cumulative update", "2025-9", "11/2025", "11.11.2025"),
        *("November 2025", "Nov. 11, 2025", "Oktober 2025", "KB5068861", "2025-11 (KB 5068861)"),
        *("26100.7171", "10.0.26100.1742", "OS build 26100.7171 (November 2025)", "RTM", "GA"),
    ],
)
def test_older_update_level_is_recognized_in_any_notation(text):
    assert parse_update_level(text, "2025").is_before(DECEMBER_2025)


@pytest.mark.parametrize(
    "text",
    [
        *("2025-12", "2026-05 cumulative update", "12/2025", "Mai 2026", "KB5072033"),
        *("26100.7462", "26100.32230", "20348.4171", "current", "SP1", "", None),
        *("Windows Server 2022", "2025-12 over media of March 2025"),
    ],
)
def test_newer_or_unclear_update_level_is_not_treated_as_older(text):
    assert not parse_update_level(text, "2025").is_before(DECEMBER_2025)


def test_old_install_media_date_is_detected_even_if_text_also_names_newer_update():
    level = parse_update_level("2026-05, installed from media of March 2025", "2025")

    assert level.names_one_before(DECEMBER_2025)
