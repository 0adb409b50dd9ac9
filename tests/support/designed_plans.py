"""Designs the plan for the same answers only once in each test process."""

import json
from dataclasses import replace
from functools import lru_cache

from planner.engine.designer.quick_start import quick_start


def design_once(answers):
    """Return the plan of ``quick_start``, for tests whose subject is not the designer.

    Each call gets its own copy, because a plan also holds the results that were cached for it.
    """
    return replace(_design(json.dumps(answers)))


@lru_cache(maxsize=1024)
def _design(answer_file):
    return replace(quick_start(json.loads(answer_file)))
