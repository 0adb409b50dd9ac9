import pytest

from planner.engine.rules.queries.storage import share_server


@pytest.mark.parametrize(
    ("share", "server"),
    [
        (r"\\FS01\Witness", "fs01"),
        (r"\\fs01.example.com\VMs\Disks", "fs01"),
        (r"\\fs01", None),
        (r"\\fs01\\x", None),
        (r"C:\VMs", None),
        (None, None),
    ],
)
def test_share_server_returns_short_host_name_of_unc_path(share, server):
    assert share_server(share) == server
