"""The steps that were added after people had begun to record their progress.

Every record of progress stores the edition of the steps that it was made for. When a release adds
a step, raise ``EDITION`` and list the step with it.
"""

EDITION = 3  # Versions up to 1.6.0 recorded edition 0, up to 1.8.0 edition 1, and 1.9.0 edition 2.
ONE_ENDING = 1  # the edition from which all migrations end with the same steps
RESULT_FOR_EACH_ROUND = 3  # the edition from which a repeated test has a result for each node
CREATE_NEW_VMS = "create-new-vms"
HAND_OVER_CHANGE = "hand-over-change"

# The edition that added each step, by its key without the part after a colon
ADDED_TO_MIGRATIONS = dict.fromkeys(("retire-vcenter", "detach-datastores", "unmap-datastores"), 1)
ADDED_TO_REPLACEMENTS = {CREATE_NEW_VMS: 2}
ADDED_TO_CHANGES = {HAND_OVER_CHANGE: 2}
ADDED_BESIDE_HYPER_V = {"rehearse-instant-recovery": 3}  # for physical servers
