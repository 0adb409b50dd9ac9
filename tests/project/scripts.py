"""Runs the repository's scripts with stand-ins for the programs that they call."""

import subprocess
import time

SYSTEM_TOOLS = ("bash", "cat", "chmod", "dirname", "mkdir", "mktemp", "nproc", "rm", "tail")


def write_program(path, code):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/usr/bin/env bash\n{code}\n")
    path.chmod(0o755)


def run(checkout, script, *arguments):
    environment = {"PATH": str(checkout / "tools")}
    command = [checkout / script, *arguments]
    return subprocess.run(command, env=environment, capture_output=True, text=True)


def wait_until(true, seconds=30):
    end = time.monotonic() + seconds
    while not true() and time.monotonic() < end:
        time.sleep(0.05)
    assert true()
