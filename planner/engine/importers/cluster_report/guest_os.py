"""Reads the operating system that a VM reports to its host."""

from planner.engine.core.workload.guest_os import WINDOWS_10, WINDOWS_11, is_linux, parse_guest_os
from planner.engine.importers.cluster_report.reading import Part, Reading
from planner.engine.importers.cluster_report.report import Values


def read_guest_os(reading: Reading, vm: Part, values: Values) -> None:
    """Update a VM's guest OS, unless the planned text describes the reported one.

    Windows 11 can call itself Windows 10, so only the build number tells the two apart. Linux
    reports its version separately from its name.
    """
    name = values.text("OSName")
    planned = vm.get("guest_os") or ""
    if name is None:
        return
    reported_os = parse_guest_os(name)
    build = values.integer("OSBuildNumber")
    if reported_os.version == WINDOWS_10:
        if build is None and parse_guest_os(planned).version == WINDOWS_11:
            return  # Without a build number, the report cannot contradict the plan.
        first_windows_11_build = WINDOWS_11[-1]
        if build and build >= first_windows_11_build:
            name = name.replace("10", "11", 1)
    elif not reported_os.is_windows and not any(map(str.isdigit, name)):
        name = f"{name} {values.text('OSMajorVersion') or ''}".strip()
    if not planned or not _is_same_system(planned, name):
        reading.put(vm, "guest_os", name)


def _is_same_system(planned: str, reported: str) -> bool:
    """Return whether the planned text describes the reported OS, even if it is less exact.

    For example, "Linux" matches any distribution. Versions are compared only as far as both texts
    state them.
    """
    if planned.casefold() in reported.casefold():
        return True
    if planned.casefold().startswith(("linux", "other")) and is_linux(planned):
        return is_linux(reported)
    planned_os = parse_guest_os(planned)
    reported_os = parse_guest_os(reported)
    if planned_os.family == reported_os.family == "other":
        return planned.casefold().startswith(reported.casefold())
    length = min(len(planned_os.version), len(reported_os.version))
    return (
        planned_os.family == reported_os.family
        and planned_os.version[:length] == reported_os.version[:length]
    )
