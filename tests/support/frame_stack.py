"""A pytest plugin that keeps CPython from allocating and freeing stack memory in inner loops.

CPython stores frames in 16 KiB chunks, and returns a chunk to the system as soon as it is empty.
Under pytest, Django's middleware and its templates, loops often cross the end of a chunk, and then
every call costs two system calls and a page fault. One large frame gets a chunk of twice its size,
whose free half holds all deeper frames.
"""

import sys

import pytest

FRAME_SLOTS = 2**16


def call_in_large_frame(function, **arguments):
    return function(**arguments)


call_in_large_frame.__code__ = call_in_large_frame.__code__.replace(co_stacksize=FRAME_SLOTS)


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem):
    plugins = pyfuncitem.config.pluginmanager
    others = plugins.subset_hook_caller("pytest_pyfunc_call", [sys.modules[__name__]])
    call_in_large_frame(others, pyfuncitem=pyfuncitem)
    return True  # The test has run.
