"""Everything that follows from a plan. Nothing here needs a database or a request.

Read the packages in this order. Each imports only those before it.

- ``schema``: the classes and fields that make up a plan
- ``former_wording``: text that earlier versions wrote, for reading stored data and uploads
- ``core``: the ``Plan`` class and the operations on it
- ``sandbox``: restricted child processes, which read uploads and print PDFs
- ``plan_json``: the plan's file format
- ``analysis``: failures, capacity and quorum
- ``rules``: findings and their fixes
- ``importers``: files from other programs
- ``diagrams``: drawings
- ``offers``: quantities, prices and terms
- ``sizing``: servers and storage for a workload
- ``comparison``: the differences between two plans
- ``validation``: Microsoft's cluster validation, as predicted and as reported
- ``vm_moves``: migration methods and their limits
- ``change_plan``: the tasks of a change or a migration
- ``designer``: the wizard's questions, and the design that follows every edit
- ``as_built``: the comparison of a running cluster with its plan
- ``vmware``: the scope, sizing and costs of a migration
- ``recommendation``: the search for changes that resolve a plan's problems
- ``documents``: the build plan, the proposal, the scripts and the workbooks
"""
