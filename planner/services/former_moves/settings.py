"""The wave settings that earlier versions stored in ``Move.settings``."""

import datetime
from dataclasses import dataclass, field

from planner.engine import plan_json
from planner.engine.analysis.waves import MoveRules
from planner.engine.schema import Application
from planner.engine.schema.migration import Criticality, Method
from planner.models import Plan as PlanRow
from planner.services.workload.moves import settings_document


@dataclass(frozen=True, slots=True, kw_only=True)
class StoredApplication:
    name: str
    vms: tuple[str, ...]
    criticality: Criticality = "medium"
    is_pilot: bool = False

    def as_planned(self) -> Application:
        return Application(
            name=self.name, vms=self.vms, criticality=self.criticality, pilot=self.is_pilot or None
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class WaveSettings:
    """Only the values that differ from these defaults were stored."""

    first_day: datetime.date | None = None
    vmware_ends: datetime.date | None = None
    start_hour: int = 20
    days_between: int = 7
    days_to_return: int = 14
    method: Method = "backup"
    rules: MoveRules = field(default_factory=MoveRules)
    applications: tuple[StoredApplication, ...] = ()


USUAL = WaveSettings()


def wave_settings(row: PlanRow) -> WaveSettings:
    return plan_json.part_from_document(WaveSettings, settings_document(row).get("waves", {}))
