"""Changes a plan's answers, and reads the resulting design."""

from dataclasses import replace

from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.stages.storage import shared_volumes
from planner.engine.rules import Level, check


def changed(plan, **answers):
    return change_answers(plan, replace(answers_of(plan), **answers))


def faults_of(plan):
    findings = check(plan, stage="proposal").findings
    return {each.rule.id for each in findings if each.level is not Level.ADVICE}


def volumes(plan):
    return [(volume.name, volume.size_gib, volume.used_gib) for volume in shared_volumes(plan)]
