"""Moves the test database to another migration, and reads its schema."""

import re

from django.apps import apps
from django.db import connection

from planner.services.backup.migration_history import unsquashed_executor

BEFORE_PROJECTS = ("planner", "0081_vm_list_columns")


def migrate(*target):
    """Migrate the test database to ``target`` and return that state's historical app registry."""
    executor = unsquashed_executor()
    executor.migrate(target)
    return executor.loader.project_state(target).apps


def read_schema():
    """Return each table's columns, constraints and indexes.

    Column order and generated names are left out, because they depend on a table's history.
    """
    introspection, schema = connection.introspection, {}
    declared_names = {
        declaration.name
        for model in apps.get_models()
        for declaration in (*model._meta.constraints, *model._meta.indexes)
    }
    with connection.cursor() as cursor:
        for table in introspection.table_names(cursor, include_views=True):
            constraints = introspection.get_constraints(cursor, table)
            schema[table] = {
                "columns": set(introspection.get_table_description(cursor, table)),
                "names": constraints.keys() & declared_names,
                "definitions": sorted(_read_definitions(cursor, table)),
            }
    return schema


def _read_definitions(cursor, table):
    """Return the SQL of a table's constraints and indexes, including conditions and expressions."""
    if connection.vendor == "postgresql":
        cursor.execute(
            "SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = %s::regclass "
            "UNION ALL SELECT indexdef FROM pg_indexes WHERE tablename = %s",
            [table, table],
        )
    else:
        cursor.execute(
            "SELECT sql FROM sqlite_master WHERE tbl_name = %s AND sql NOT NULL", [table]
        )
    definitions = []
    for (sql,) in cursor.fetchall():
        if sql.startswith("CREATE TABLE"):
            clauses = sql.partition("(")[2].removesuffix(")")
            definitions += re.split(r', (?="\w+" \w|CONSTRAINT )', clauses)
        else:
            definitions.append(re.sub(r"INDEX \S+ ON", "INDEX ON", sql))
    return definitions
