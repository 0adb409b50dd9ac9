"""Opens the migrations of version 1.4.0 and earlier, which were stored outside the plan.

An upgrade must write no revision, so a plan's earlier revisions are completed as they are loaded,
and its next save stores the result. The values are worked out once, when the plan is first opened.
Publishing, progress or another import can therefore not change the waves afterward.
"""
