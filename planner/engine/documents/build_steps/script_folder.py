"""The build kit's ``scripts`` folder: Build-node.ps1, the step scripts and their data files."""

import textwrap

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_steps import data_file, step_list, steps
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.script_files import (
    PROTECT_HOSTS,
    SHARED,
    as_file,
    script_text,
)
from planner.engine.documents.cluster_report_script import report_script
from planner.engine.documents.host_turns import first_node_names, host_turns

README_WIDTH = 96
UNTESTED = """\
CAUTION: The scripts and commands in this kit have not been run on Windows. The scripts have been
tested only against simulated clusters. Try them in a lab first.

"""
README = """\
HOW TO USE THESE SCRIPTS

1. Copy this entire folder to every node. The scripts depend on the other files in the folder.
2. {enable}Start Windows PowerShell as an administrator, and change to this folder.
3. Allow the scripts to run, because Windows blocks downloaded scripts that are not signed.
   {unblock}
4. Run Build-node.ps1 on each node, starting with {first}:
   .\\Build-node.ps1 -WhatIf    checks the prerequisites and previews the next steps
   .\\Build-node.ps1            runs the steps in the build plan
   Before it changes anything, the script lists everything that the node is missing.
   Whenever the script stops, it tells you where to continue. Run it again when you are ready
   to continue, and after each restart.
5. Upload each node's record-NODE.csv on the Build progress page to mark its steps as complete.

You can also run each script on its own. Its number matches the step number in the build plan.
To see where to run a script and whether -Undo can reverse it, use Get-Help:
   Get-Help .\\{install}

All plan values are in cluster.psd1. A value that is missing from the plan appears as $null, and
any script that needs it stops and reports which value is missing. The scripts prompt for
passwords and keys, and never store them.

"""
UNBLOCK = """\
To unblock the files permanently, run: Get-ChildItem | Unblock-File
   To allow them in the current window only, run: Set-ExecutionPolicy -Scope Process Bypass"""
# Windows Server 2008 R2 has no Unblock-File, and both it and 2012 allow no scripts by default.
BYPASS = "Run this command in each new window: Set-ExecutionPolicy -Scope Process Bypass"
READER = """\
{reader} writes the configuration of a running cluster to a text file
and makes no changes. It supports Windows Server 2012 R2 and later. To verify the script, run
Get-FileHash .\\{reader} and compare the result with this SHA-256 hash:
   {sha256}
Windows blocks downloaded scripts, so start it with this command:
   powershell -ExecutionPolicy Bypass -File .\\{reader}
"""


def script_folder(plan: Plan) -> dict[str, bytes]:
    """Return the contents of the ``scripts`` folder by file name, encoded for Windows.

    A plan without build steps, such as that of a running cluster, gets only the script that reads
    a cluster's configuration.
    """
    stored_plan, plan = plan, built_plan(plan)
    build_steps = [step for stage in steps(plan) for step in stage.steps]
    reader = report_script()
    about_reader = READER.format(reader=reader.name, sha256=reader.sha256)
    if not build_steps:
        readme = UNTESTED + about_reader
        if obstacle := build_obstacle(plan):
            reason = textwrap.fill(f"This kit has no build scripts. {obstacle}", README_WIDTH)
            readme = f"{reason}\n\n{readme}"
        return {"README.txt": as_file(readme), reader.name: reader.data}
    scripts = [step.script for step in build_steps if step.script]
    files = {
        "README.txt": as_file(
            UNTESTED + _kept_hosts_note(plan) + _usage(plan, scripts) + about_reader
        ),
        reader.name: reader.data,
        data_file.NAME: as_file(data_file.data_file(plan)),
        step_list.NAME: as_file(step_list.step_list(stored_plan)),
    }
    shared = (*SHARED, PROTECT_HOSTS) if host_turns(plan) else SHARED
    for name in shared:
        files[name] = as_file(script_text(name, plan.oldest_version))
    for name in scripts:
        _, _, name_without_number = name.partition("-")
        text = script_text(name_without_number, plan.oldest_version)
        if name.endswith(".cmd"):  # cmd.exe would treat a UTF-8 BOM as part of the first command
            files[name] = text.replace("\n", "\r\n").encode("ascii")
        else:
            files[name] = as_file(text)
    return files


def _kept_hosts_note(plan: Plan) -> str:
    if not host_turns(plan):
        return ""
    note = (
        f"These scripts build the cluster with {all_names(first_node_names(plan))} only, so the "
        "instructions below apply to no other server. Any other node joins later, with the "
        "commands in the build plan. The scripts stop on any host that has VMs and is not in the "
        "new cluster. Once a node has joined, the validation includes it."
    )
    return f"{textwrap.fill(note, README_WIDTH)}\n\n"


def _usage(plan: Plan, scripts: list[str]) -> str:
    enable_powershell = ""
    if batch_files := [name for name in scripts if name.endswith(".cmd")]:
        enable_powershell = f"Run {batch_files[0]} on every node, and then restart the node.\n   "
    return README.format(
        first=first_node_names(plan)[0] if plan.nodes else "the first node",
        install=next(name for name in scripts if name.endswith("Install-features.ps1")),
        enable=enable_powershell,
        unblock=UNBLOCK if at_least(plan.oldest_version, "2012r2") else BYPASS,
    )
