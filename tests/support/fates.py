"""Computes the quorum outcome for every combination of node and witness failures."""


def fate_of_each_set(counting, judge):
    """Return one byte with the quorum outcome for every combination of failed voters.

    The index is a bit mask of the failed voters. Bit 0 is the first voting node by name, and the
    bit after the last node is the witness. ``counting`` describes the cluster's voters, and
    ``judge`` is the function that computes the outcomes, such as ``simultaneous_failures``.
    """
    fates = bytearray(256)
    for lost, fate in judge(counting).items():
        fates[2 * lost.nodes + lost.witness] = fate
    return _cases(len(counting.may_vote), witness=counting.witness).translate(bytes(fates))


def _cases(nodes, *, witness):
    """Return one byte per failure bit mask that encodes how many voters have failed.

    The value is twice the number of failed nodes, plus 1 if the witness has failed. Each additional
    voter doubles the number of masks.
    """
    cases = b"\0"
    for weight in [2] * nodes + [1] * witness:
        cases += cases.translate(bytes((case + weight) % 256 for case in range(256)))
    return cases
