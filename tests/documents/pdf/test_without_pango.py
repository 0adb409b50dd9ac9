"""Tests that creating a PDF without Pango fails with a message naming the packages to install."""

import os
import subprocess
import sys

from planner.engine import sandbox

# Makes every attempt to load a Pango library fail, as on a computer that has none.
WITHOUT_PANGO = """
import ctypes, runpy, sys, cffi

def without_pango(load, position):
    def load_other(*arguments, **options):
        if "pango" in str(arguments[position]):
            raise OSError("cannot open shared object file")
        return load(*arguments, **options)
    return load_other

ctypes.CDLL.__init__ = without_pango(ctypes.CDLL.__init__, 1)
cffi.FFI.dlopen = without_pango(cffi.FFI.dlopen, 1)
runpy.run_module("planner.engine.documents.pdf.child", run_name="__main__")
"""


def test_missing_pango_error_names_packages_to_install(tmp_path):
    arguments = ["2048", "60", str(os.getpid()), tmp_path]

    child = subprocess.run(
        [sys.executable, "-c", WITHOUT_PANGO, *arguments],
        input="",
        capture_output=True,
        text=True,
        check=False,
    )

    assert (child.returncode, child.stderr) == (sandbox.REFUSED, "")
    assert "'sudo apt-get install libpango-1.0-0 libpangoft2-1.0-0 " in child.stdout
