"""Tests for ``StorageArray``, which reads the arrays from the table of ``Storage``."""

import pytest
from django.apps import apps

from planner import models
from planner.engine.schema import Storage, StorageArray
from planner.services.backup.rows import models_to_back_up
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan

pytestmark = pytest.mark.everyday


def test_storage_arrays_exclude_storage_spaces_direct(team, alice):
    san, pool = (
        create_plan(team=team, plan=a_plan(storage=storage), by=alice)
        for storage in (
            Storage(type="iscsi", arrays=(StorageArray(name="SAN1"),)),
            Storage(type="storage_spaces_direct"),
        )
    )

    (array,) = models.StorageArray.objects.all()

    assert (array.name, array.plan) == ("SAN1", san)
    assert list(san.storage_arrays.all()) == [array]
    assert (pool.storage.count(), pool.storage_arrays.count()) == (1, 0)


def test_backup_includes_each_table_once():
    tables = [model._meta.db_table for model in models_to_back_up(apps)]

    assert len(tables) == len(set(tables))
