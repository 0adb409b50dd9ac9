"""Forgets what an array's vendor has said once the array or its connections are different."""

from dataclasses import replace

from planner.engine.analysis.connections.port_speeds import array_link_speed
from planner.engine.analysis.connections.storage_paths import has_direct_cables
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.model_changes import is_other_model
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.schema import StorageArray


def without_outdated_answers(before: Plan, after: Plan) -> Plan:
    """Return ``after`` without them. An answer that came with this edit is about the new design."""

    def forget(_: Names, array: StorageArray) -> StorageArray:
        old = before.array_by_name.get(array.name.casefold())
        if old is None:
            return array
        is_old_answer = (
            old.supports_design is not None and array.supports_design == old.supports_design
        )
        if is_old_answer and _design(before, old) != _design(after, array):
            array = replace(array, supports_design=None)
        is_old_subnet = (
            old.single_subnet and array.single_subnet_support == old.single_subnet_support
        )
        if is_old_subnet and is_other_model(model_name(old), model_name(array)):
            array = replace(array, single_subnet_support="unknown")
        return array

    return map_parts(after, "storage/arrays/*", forget)


def _design(plan: Plan, array: StorageArray) -> tuple[object, ...]:
    """Return what the vendor is asked about."""
    ports = plan.type_of(array), len(array.ports), array_link_speed(plan, array)
    return model_name(array).casefold(), *ports, has_direct_cables(plan, array), plan.windows_server
