"""Checks a plan against the client's requirements for resilience, growth and recovery."""

from planner.engine.analysis.requirements.answers import Answer, AnsweredRequirement
from planner.engine.analysis.requirements.evaluation import answer_requirement

__all__ = ["Answer", "AnsweredRequirement", "answer_requirement"]
