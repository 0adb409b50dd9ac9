"""Keeps deep recursion from asking the operating system for memory on every call.

CPython stores call frames in blocks of 16 KiB. It maps a new block when a call does not fit, and
unmaps it as soon as that call returns. WeasyPrint's recursive layout crosses the end of a block
10,000 to 40,000 times for one build plan, depending on the depth at which it starts. That takes up
to a tenth of the printing time.

The block size has no setting, but a larger frame gets a larger block, rounded up to a power of two.
The calls that it makes then share the rest of that block.
"""

from collections.abc import Callable

FRAME_SLOTS = 2**16  # makes a frame of just over 512 KiB, which leaves half of its block free


def call_with_reserved_stack[Result](work: Callable[[], Result]) -> Result:
    """Call ``work`` with memory set aside for its call frames, and return its result."""

    def large_frame() -> Result:
        return work()

    large_frame.__code__ = large_frame.__code__.replace(co_stacksize=FRAME_SLOTS)
    return large_frame()
