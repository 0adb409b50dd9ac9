"""Tests for which parts of the client's hardware are bought."""

from planner.engine.core.running.ownership import added_controllers
from planner.engine.schema import ArrayPort
from tests.support.builders import an_array


def test_controller_is_bought_only_if_all_of_its_ports_are_new():
    ports = (
        ArrayPort(name="A0", controller="A"),
        ArrayPort(name="A1", controller="A", owned=False),
        ArrayPort(name="B0", controller="B", owned=False),
        ArrayPort(name="B1", controller="B", owned=False),
    )

    assert added_controllers(an_array(owned=True, ports=ports)) == ["B"]
