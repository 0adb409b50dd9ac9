"""Writes objects to NetBox in batches, and isolates those that it rejects."""

from collections.abc import Callable, Sequence

from planner.documents.netbox.objects import Item
from planner.documents.netbox.rest import BATCH_SIZE, RefusedError, Row

Write = Callable[[list[Row]], list[Row] | None]


def send_in_batches(
    rows: Sequence[tuple[Item, Row]], write: Write
) -> tuple[dict[Item, Row], dict[Item, str]]:
    """Send (planned item, payload) ``rows`` to NetBox in batches by calling ``write``.

    Return NetBox's response for each item that was written, and its error for each that was not.
    Rejected rows are retried until a round writes nothing, because a later row may free a unique
    value, such as a number, that an earlier row needs.
    """
    responses: dict[Item, Row] = {}
    errors: dict[Item, str] = {}
    while True:
        pending = [(item, row) for item, row in rows if item not in responses]
        errors.clear()
        for start in range(0, len(pending), BATCH_SIZE):
            responses |= _send_batch(pending[start : start + BATCH_SIZE], write, errors)
        if not errors or len(errors) == len(pending):
            return responses, errors


def _send_batch(
    rows: Sequence[tuple[Item, Row]],
    write: Write,
    errors: dict[Item, str],
) -> dict[Item, Row]:
    """Send one batch to NetBox, and return its response for each item that was written.

    NetBox rejects the whole batch if a single object is invalid, so a rejected batch is split
    in half recursively. The error for each invalid item is stored in ``errors``.
    """
    items = [item for item, _ in rows]
    try:
        responses = write([payload for _, payload in rows])
    except RefusedError as error:
        if len(rows) == 1:
            errors[items[0]] = str(error)
            return {}
        half = len(rows) // 2
        first = _send_batch(rows[:half], write, errors)
        return first | _send_batch(rows[half:], write, errors)
    if not responses:  # updates return nothing
        return {item: {} for item in items}
    return dict(zip(items, responses, strict=True))
