"""Reprints the waves that a version was published with, before migrations had tasks."""

import datetime
from collections.abc import Sequence
from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, pluralize
from planner.engine.documents.build_steps import numbered, unnumbered_stages
from planner.engine.documents.build_steps.migration.wave_steps import ACCEPTED
from planner.engine.documents.build_steps.model import DESK, BuildStage, Reference, Step, once
from planner.engine.documents.content.document_info import PublishedWave
from planner.engine.vm_moves.choices import choices_of

REPEAT = "Repeat the following steps for each wave, starting with the wave in"


def published_stages(plan: Plan, waves: Sequence[PublishedWave]) -> tuple[BuildStage, ...]:
    """Return the stages with the published method and waves, and without any calculated date."""
    if waves[0].method and not plan.is_hyper_v_migration:  # whose steps ignored the method
        plan = replace(plan, migration=choices_of(plan))
        plan = with_value(plan, "migration/method", waves[0].method)
    calculated_keys = [wave.step_key for wave in change_plan(plan).vm_moves]
    wave_steps = [_wave(wave) for wave in waves]
    stages = []
    for stage in unnumbered_stages(plan, None):
        steps = []
        for step in stage.steps:
            if step.key not in calculated_keys:
                references = (Reference(REPEAT, (wave_steps[0].key,)),) if step.references else ()
                steps.append(replace(step, facts=(), references=references))
            elif step.key == calculated_keys[0]:
                steps += wave_steps
        stages.append(replace(stage, steps=tuple(steps)))
    return numbered(plan, stages)


def _wave(wave: PublishedWave) -> Step:
    start = datetime.datetime.fromisoformat(wave.starts)
    end = datetime.datetime.fromisoformat(wave.ends)
    names = f" ({wave.names})" if wave.names else ""
    before = f" Before you start: {wave.before}." if wave.before else ""
    return once(
        f"Migrate {wave.name}",
        DESK,
        key=f"migrate:{wave.name}",
        how=(
            f"Migrate {pluralize(wave.vms, 'VM')}{names} on {date(start)} from {start:%H:%M} to "
            f"{end:%H:%M}.{before} Keep the source VMs until {date(wave.kept_until)}."
        ),
        expected=ACCEPTED,
    )
