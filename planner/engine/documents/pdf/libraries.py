"""Checks for the system libraries that WeasyPrint needs, and explains how to install them."""

import sys
from ctypes import CDLL

PACKAGES = "libpango-1.0-0 libpangoft2-1.0-0 libharfbuzz-subset0 fonts-dejavu-core"

if sys.platform == "win32":
    LIBRARY = "libpangoft2-1.0-0.dll"
    ADVICE = "On Windows, run this command in Windows Subsystem for Linux (WSL)."
elif sys.platform == "darwin":
    LIBRARY = "libpangoft2-1.0.dylib"
    ADVICE = (
        "Install it with Homebrew ('brew install pango'), and then run "
        "'export DYLD_FALLBACK_LIBRARY_PATH=$(brew --prefix)/lib'."
    )
else:
    LIBRARY = "libpangoft2-1.0.so.0"
    ADVICE = f"On Debian or Ubuntu, install it with 'sudo apt-get install {PACKAGES}'."

PANGO_MISSING = f"PDF and Word output requires Pango, which is not installed. {ADVICE}"


def has_pango() -> bool:
    """Return whether Pango can be loaded."""
    try:
        CDLL(LIBRARY)
    except OSError:
        return False
    return True
