"""Checks a plan against the client's requirements for resilience, growth and recovery."""

from planner.analysis.requirements.answers import Answer, AnsweredRequirement
from planner.analysis.requirements.evaluation import answer_requirement

__all__ = ["Answer", "AnsweredRequirement", "answer_requirement"]
