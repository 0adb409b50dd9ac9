from dataclasses import replace

import pytest

from planner.engine.core.limits import MAX_VMS, MAX_VOLUMES
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.sizing.plan_limits import limit_fault


def with_vms(count, disk_gib):
    vm = vm_row(name="Web", count=count, vcpus=1, memory_gib=1, disk_gib=disk_gib)
    return replace(quick_start({}), vms=(vm,))


@pytest.mark.parametrize(("limit", "disk_gib"), [(MAX_VMS, 1), (MAX_VOLUMES, 65_536)])
def test_only_growth_beyond_a_limit_is_a_fault(limit, disk_gib):
    full, beyond, further = (with_vms(limit + more, disk_gib) for more in range(3))

    assert limit_fault(None, full) is None
    assert f"{limit:,}" in limit_fault(full, beyond)
    assert limit_fault(beyond, further)
    assert limit_fault(beyond, beyond) is None
    assert limit_fault(further, beyond) is None


def test_volumes_that_nobody_will_design_are_not_counted():
    assert limit_fault(None, replace(with_vms(2 * MAX_VOLUMES, 65_536), assumed=())) is None


def test_answer_file_beyond_the_limit_loads_with_a_warning_and_larger_volumes():
    with pytest.warns(UserWarning, match=f"{MAX_VOLUMES:,}"):
        plan = quick_start({"vms": "10000 x 2/8/65536", "nodes": 4})

    sizes = [each.size_gib for each in plan.storage.volumes if each.purpose == "csv"]
    assert len(sizes) == MAX_VOLUMES
    assert sum(sizes) > 10_000 * 65_536
