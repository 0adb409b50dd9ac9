"""Checks for the system libraries that WeasyPrint needs, and explains how to install them."""

from ctypes import CDLL

PACKAGES = "libpango-1.0-0 libpangoft2-1.0-0 libharfbuzz-subset0 fonts-dejavu-core"
PANGO_MISSING = (
    "PDF and Word output requires Pango, which is not installed. On Debian or Ubuntu, install it "
    f"with 'sudo apt-get install {PACKAGES}'."
)


def has_pango() -> bool:
    """Return whether Pango can be loaded on this Linux system."""
    try:
        CDLL("libpangoft2-1.0.so.0")
    except OSError:
        return False
    return True
