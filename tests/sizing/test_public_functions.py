"""Tests that the public sizing functions work without Django settings or a server."""

import json
import subprocess
import sys

import pytest

from clusterwright import size
from planner.engine.designer.quick_start import quick_start

pytestmark = pytest.mark.slow

ANSWERS = {
    "client": "Fabrikam",
    "windows_server": "2022",
    "nodes": 2,
    "nics": "4 x 25",
    "storage": "iSCSI, 20 TB",
    "vms": "10 x 2/8/80",
    "domain": "fabrikam.com",
    "lan": "10.20.10.0/24",
}
VMS = b"Name,vCPUs,Memory GB,Disk GB\nSQL01,8,64,500\nWEB01,2,8,80\n"
SERVERS = b"Name,Cores,Memory GB,Price\nSmall,16,128,9000\nLarge,64,1024,40000\n"


def test_quick_start_and_size_functions_run_without_django_settings():
    program = f"""
import json, os
os.environ.pop("DJANGO_SETTINGS_MODULE", None)
from planner.engine import rules
from clusterwright import size
from planner.engine.designer.quick_start import quick_start
plan = quick_start({ANSWERS!r})
print(json.dumps([rules.check(plan, stage="proposal").verdict, size({VMS!r}, {SERVERS!r})]))
"""
    said = subprocess.run(
        [sys.executable, "-c", program], capture_output=True, text=True, check=True
    )

    verdict, found = json.loads(said.stdout)

    assert verdict == "supported"
    assert (found["choices"][0]["server"], found["choices"][0]["nodes"]) == ("Small", 2)


def test_quick_start_and_size_functions_raise_value_error_on_bad_input():
    with pytest.raises(ValueError, match="must be a whole number"):
        quick_start({**ANSWERS, "nodes": "three"})
    with pytest.raises(ValueError, match="cannot size servers because all VMs were excluded"):
        size(VMS.replace(b"64", b"").replace(b"WEB01,2,8,", b"WEB01,2,,"), SERVERS)
