import pytest
from django.contrib.auth.password_validation import validate_password
from django.core.exceptions import ImproperlyConfigured, ValidationError

from planner.env import env_file
from planner.web.accounts.password_validator import KnownPasswordValidator

KNOWN = [
    "Password1234!",
    "P@ssw0rd2026!!",
    "!!Sunshine2024",
    "dragondragon",
    "admin-admin-admin",
    "abcdefghijkl",
    "0000 0000 0000",
    "lkjhgfdsapoiu",
    "Clusterwright1!",
    "Hyper-V 2025!",
    "hyperv-cluster",
    "clusterwright admin",
    "iloveyouforever",
    "Winnie the Pooh 1",
]


@pytest.mark.parametrize("password", KNOWN)
def test_variations_of_common_passwords_are_rejected(password):
    with pytest.raises(ValidationError, match="too common"):
        validate_password(password)


@pytest.mark.parametrize(
    "password",
    [
        "a sturdy fence 42",
        "my cluster of grapes",
        "9f2Kd!xQw7Lm",
        "kim84619372047",
        "tr0ub4dor&3xyz",
        "a" * 65 + "b",
    ],
    ids=lambda text: text[:20],
)
def test_uncommon_password_passes_validation(password):
    validate_password(password)


def test_password_in_custom_breached_list_is_rejected(tmp_path, monkeypatch):
    monkeypatch.setenv("BREACHED_PASSWORDS", str(tmp_path / "breached.txt"))
    with pytest.raises(ImproperlyConfigured, match="that file does not exist"):
        env_file("BREACHED_PASSWORDS")
    (tmp_path / "breached.txt").write_text("greenbicyclebell\n")

    known = KnownPasswordValidator(password_list_path=env_file("BREACHED_PASSWORDS"))

    validate_password("GreenBicycleBell99")
    with pytest.raises(ValidationError, match="too common"):
        known.validate("GreenBicycleBell99")


def test_common_password_list_has_over_3000_long_entries():
    lengths = [len(each) for each in KnownPasswordValidator().passwords]

    assert sum(length >= 12 for length in lengths) > 3000
