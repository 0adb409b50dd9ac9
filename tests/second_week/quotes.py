"""Pastes a distributor's quote, and saves it from the review."""

COLUMNS = {"column-name": 0, "column-quantity": 1, "column-unit": 2}


def review_quote(person, url, rows, choices):
    """Return the review's form for ``rows``, which have a name, a quantity and a unit cost."""
    lines = ["Description|Qty|Unit"]
    for name, quantity, cost in rows:
        lines.append(f"{name}|{quantity:g}|{cost}")
    page = person.post(url, {"text": "\n".join(lines), **COLUMNS, **choices}).page
    return page.get_element_by_id("review")


def quote_questions(form):
    return form.xpath(".//*[@role='status']//li//text()")


def save_quote(person, form):
    """Select "Save costs", and return whether the product took it."""
    (digest,) = form.xpath(".//button[@name='save']/@value")
    return person.submit(form, {"save": digest}).page is None
