"""Requests in several threads share one plan object, and what is cached on it."""

import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from threading import Barrier

import pytest

from planner.engine.core.caching import copy_cached, once_per_plan
from planner.engine.documents.change_steps.blanks import with_guesses
from tests.change_plan.schedule.dated_work import memory_upgrade
from tests.support.builders import a_plan


@pytest.fixture
def at_once():
    """Return a ``map`` whose two threads interrupt each other as often as possible."""
    interval = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    with ThreadPoolExecutor(2) as threads:
        yield threads.map
    sys.setswitchinterval(interval)


def test_simultaneous_readers_get_the_same_object(at_once):
    both_started = Barrier(2, timeout=30)

    @once_per_plan
    def analysis(_plan):
        both_started.wait()
        return object()

    plan = a_plan()
    first, second = at_once(analysis, [plan, plan])

    assert first is second is analysis(plan)


def test_copied_result_replaces_none_that_is_in_use():
    analysis = once_per_plan(lambda _plan: object())
    edited, stored = a_plan(), a_plan()
    analysis(edited)
    in_use = analysis(stored)

    copy_cached(analysis, edited, stored)

    assert analysis(stored) is in_use


def test_steps_of_one_task_never_get_the_nodes_of_another(at_once):
    change = memory_upgrade()

    def memory_in_steps(memory_gib):
        unchanged = replace(change.nodes[0], memory_gib=memory_gib)
        sizes = set()
        for _ in range(30):
            nodes = (unchanged, replace(change.nodes[1], memory_gib=memory_gib))
            state = with_guesses(replace(change, nodes=nodes), change)
            sizes.update(node.memory_gib for node in state.nodes)
        return sizes

    assert list(at_once(memory_in_steps, [256, 512])) == [{256}, {512}]
