"""Edits by which a running cluster differs from its plan."""


def without_witness(report):
    report["cluster"]["Get-ClusterQuorum"]["QuorumResource"] = None


def half_of_the_memory(report):
    del report["nodes"][1]["Win32_PhysicalMemory"][2:]


def more_processors(report):
    report["nodes"][0]["Get-VM"][0]["ProcessorCount"] += 1
