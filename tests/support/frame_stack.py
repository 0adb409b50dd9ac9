"""A pytest plugin that keeps CPython from allocating and freeing stack memory in inner loops.

Under pytest, Django's middleware and its templates, calls are nested as deeply as in printing.
"""

import sys

import pytest

from planner.engine.documents.pdf.frame_stack import call_with_reserved_stack


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem):
    plugins = pyfuncitem.config.pluginmanager
    others = plugins.subset_hook_caller("pytest_pyfunc_call", [sys.modules[__name__]])
    call_with_reserved_stack(lambda: others(pyfuncitem=pyfuncitem))
    return True  # The test has run.
