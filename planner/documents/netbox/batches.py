"""Writes objects to NetBox in batches, and isolates those that it rejects."""

from collections.abc import Callable, Sequence

from planner.documents.netbox.objects import Item
from planner.documents.netbox.rest import BATCH, RefusedError, Row

Write = Callable[[list[Row]], list[Row] | None]


def send_in_batches(
    rows: Sequence[tuple[Item, Row]], write: Write
) -> tuple[dict[Item, Row], dict[Item, str]]:
    """Send (planned item, payload) ``rows`` to NetBox in batches by calling ``write``.

    Return NetBox's response for each item that was written, and its error for each that was not.
    Rejected rows are retried until a round writes nothing, because a later row may free a unique
    value, such as a number, that an earlier row needs.
    """
    done: dict[Item, Row] = {}
    refused: dict[Item, str] = {}
    while True:
        left = [(item, row) for item, row in rows if item not in done]
        refused.clear()
        for start in range(0, len(left), BATCH):
            done |= _send_batch(left[start : start + BATCH], write, refused)
        if not refused or len(refused) == len(left):
            return done, refused


def _send_batch(
    rows: Sequence[tuple[Item, Row]],
    write: Write,
    refused: dict[Item, str],
) -> dict[Item, Row]:
    """Send one batch to NetBox, and return its response for each item that was written.

    NetBox rejects the whole batch if a single object is invalid, so a rejected batch is split
    in half recursively. The error for each invalid item is stored in ``refused``.
    """
    try:
        answer = write([row for _, row in rows]) or [{}] * len(rows)
    except RefusedError as error:
        if len(rows) == 1:
            refused[rows[0][0]] = str(error)
            return {}
        half = len(rows) // 2
        first = _send_batch(rows[:half], write, refused)
        return first | _send_batch(rows[half:], write, refused)
    return {item: row for (item, _), row in zip(rows, answer, strict=True)}
