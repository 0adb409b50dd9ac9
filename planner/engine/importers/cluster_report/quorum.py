"""Reads the quorum witness and the node votes from a cluster report into the plan."""

from planner.engine.importers.cluster_report.platform import resource_values
from planner.engine.importers.cluster_report.reading import Reading
from planner.engine.importers.cluster_report.report import Values

WITNESSES = {
    "Physical Disk": "disk",
    "File Share Witness": "file_share",
    "Cloud Witness": "cloud",
}


def read_quorum(reading: Reading) -> None:
    """Read the quorum witness and the node votes.

    ``DynamicWeight`` is ignored because the cluster changes it automatically.
    """
    reading.section = "quorum"
    quorum = reading.plan["quorum"]
    reported = reading.cluster.one("Get-ClusterQuorum")
    if reported is not None:
        resource_name = reported.text("QuorumResource")
        if resource_name is None:
            reading.put(quorum["witness"], "type", "none")
        elif resource := reading.cluster.find_row("Get-ClusterResource", resource_name):
            _read_witness(reading, reported, resource)
    cluster = reading.cluster.one("Get-Cluster") or Values({})
    reading.put(quorum, "dynamic_quorum", cluster.flag("DynamicQuorum"))
    nodes = reading.cluster.rows("Get-ClusterNode")
    if nodes is not None:
        nonvoters = {node.folded("Name") for node in nodes if node.integer("NodeWeight") == 0}
        names = [node["name"] for node in reading.plan["nodes"]]
        reading.put(quorum, "no_vote", [name for name in names if name.casefold() in nonvoters])


def _read_witness(reading: Reading, quorum: Values, resource: Values) -> None:
    kind = WITNESSES.get(resource.text("ResourceType") or "")
    if kind is None:
        return
    witness = reading.plan["quorum"]["witness"]
    if kind == "disk" and quorum.folded("QuorumType") in ("diskonly", "4"):
        kind = "disk_only"
    if witness.get("type") == "usb" and kind == "file_share":
        kind = "usb"
    reading.put(witness, "type", kind)
    if kind in ("disk", "disk_only"):
        name = resource.text("Name") or ""
        volume = reading.volumes.get(name.casefold())
        if volume and volume.casefold() != (witness.get("volume") or "").casefold():
            witness["volume"] = volume
    elif kind in ("file_share", "usb"):
        reading.put(witness, "path", resource_values(resource).text("SharePath"))
