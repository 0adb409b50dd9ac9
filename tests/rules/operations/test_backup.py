import pytest

from planner.engine.rules.queries.backup import is_clustered_backup


@pytest.mark.parametrize(
    ("role", "is_one"),
    [
        ("TSM scheduler", True),
        ("IBM Storage Protect client", True),
        ("Commvault agent as a clustered generic service", True),
        ("Backup proxy", False),
        ("Print server of the cluster", False),
    ],
)
def test_clustered_backup_client_is_recognized_by_role_name(role, is_one):
    assert is_clustered_backup(role) is is_one
