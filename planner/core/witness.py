"""What a witness is worth to its cluster."""

from planner.schema import Witness


def is_useless(witness: Witness) -> bool:
    """Return whether there is no witness, or only a share that fails along with the cluster."""
    return witness.type == "none" or (witness.type == "file_share" and bool(witness.on_cluster))
