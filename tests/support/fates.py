"""Computes the quorum outcome for every combination of node and witness failures."""


def fate_of_each_set(counting, judge):
    """Return the quorum outcome of every failure combination, indexed by its bit mask.

    Bit 0 is the first voting node by name, and the bit after the last node is the witness.
    """
    fates = bytearray(256)
    for lost, fate in judge(counting).items():
        fates[2 * lost.nodes + lost.witness] = fate
    return _cases(len(counting.may_vote), witness=counting.witness).translate(bytes(fates))


def _cases(nodes, *, witness):
    """Return ``2 * failed nodes + failed witness`` for every failure bit mask.

    Each additional voter doubles the number of masks.
    """
    cases = b"\0"
    for weight in [2] * nodes + [1] * witness:
        cases += cases.translate(bytes((case + weight) % 256 for case in range(256)))
    return cases
