"""Plans changes to a running cluster, in the wizard and in a grid."""

from planner.engine.analysis.connections.port_numbers import ports_by_switch
from planner.engine.core.running.baseline import devices, existing_device
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.designer.design import as_entered, design
from tests.support.running import running_cluster


def old_cluster(**answers):
    return running_cluster(windows_server="2016", **answers)


def new_cluster(**answers):
    return answer(replace_servers(old_cluster(**answers)), windows_server="2025")


def answer(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def in_grid(plan, edited):
    return design(plan, as_entered(plan, edited))


def users_of_resources(plan):
    """Map each address and switch port to what uses it."""
    users = {placed.address: placed.subject for placed in plan.addresses}
    for switch, ports in ports_by_switch(plan).items():
        users |= {(switch, port.number): port.ends[0].subject for port in ports if port.number}
    return users


def assert_fits_beside_today(plan):
    today, planned = users_of_resources(plan.baseline), users_of_resources(plan)
    assert [key for key in today.keys() & planned.keys() if today[key] != planned[key]] == []
    new_names = {device.name for device in devices(plan) if not existing_device(plan, device)}
    assert new_names.isdisjoint(device.name for device in devices(plan.baseline))
