"""Decorators that cache results for the process, for a plan object or for similar plans."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache, wraps
from typing import TYPE_CHECKING, cast

if TYPE_CHECKING:
    from planner.engine.core.plan import Plan

MAX_SHARED_RESULTS = 4  # per function and process: those of the plans that people are editing


def cache_for_process[**P, R](function: Callable[P, R]) -> Callable[P, R]:
    """Cache a function's results for the lifetime of the process.

    This is ``functools.cache``, but it keeps the function's type signature, so that type checkers
    accept classes as arguments.
    """
    return cast("Callable[P, R]", cache(function))


def once_per_plan[R](function: Callable[[Plan], R]) -> Callable[[Plan], R]:
    """Cache a function's result on the immutable plan that it was called with.

    Use this only for functions that depend on nothing but the plan. Callers must not modify the
    result. Threads that calculate it at once all get the first result, because other cached results
    may refer to its objects by ``id()``.
    """
    key = _key(function)

    @wraps(function)
    def answer(plan: Plan) -> R:
        results: dict[str, R] = plan.__dict__
        if key in results:
            return results[key]
        return results.setdefault(key, function(plan))

    return answer


def latest_per_plan[A, R](function: Callable[[Plan, A], R]) -> Callable[[Plan, A], R]:
    """Cache like ``once_per_plan``, for the second argument None and for its latest other value."""
    key = _key(function)

    @wraps(function)
    def answer(plan: Plan, argument: A) -> R:
        results: dict[str, tuple[A, R]] = plan.__dict__
        slot = f"{key}.{argument is None}"
        entry = results.get(slot)
        if entry is None or entry[0] != argument:
            entry = results[slot] = (argument, function(plan, argument))
        return entry[1]

    return answer


def shared_by_revisions[R](
    inputs: Callable[[Plan], object],
) -> Callable[[Callable[[Plan], R]], Callable[[Plan], R]]:
    """Reuse the result of a recent plan with equal ``inputs``, such as the revision before a save.

    ``inputs`` must return everything that the result depends on.
    """

    def decorate(function: Callable[[Plan], R]) -> Callable[[Plan], R]:
        recent: list[tuple[object, R]] = []  # the latest first

        @wraps(function)
        def answer(plan: Plan) -> R:
            key, entries = inputs(plan), tuple(recent)  # Another thread may change the list.
            entry = next((entry for entry in entries if entry[0] == key), None)
            if entry is None:
                entry = (key, function(plan))
            others = [other for other in entries if other is not entry]
            recent[:] = [entry, *others][:MAX_SHARED_RESULTS]
            return entry[1]

        return answer

    return decorate


def copy_cached[R](function: Callable[[Plan], R], old: Plan, new: Plan) -> None:
    """Copy the cached result of ``function``, if there is one, from plan ``old`` to ``new``.

    The caller must know that the result is the same for both plans.
    """
    key = _key(function)
    if key in vars(old):
        vars(new).setdefault(key, vars(old)[key])


def _key(function: Callable[..., object]) -> str:
    """Return a function's cache key, which contains a dot so that it cannot hide an attribute."""
    return f"{function.__module__}.{function.__qualname__}"
