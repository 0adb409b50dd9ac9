"""Recording progress, and writing in the tasks and steps."""

import re
from calendar import SATURDAY
from datetime import timedelta

from django.utils import timezone

from planner.engine.change_plan import change_plan
from tests.second_week.clock import pass_days
from tests.second_week.person import main_form
from tests.second_week.week import Writing
from tests.web.design.pages import text_of


def tick_steps(week, person):
    """Finish a task or its next few steps in the list, or use a button of its next step."""
    seen = week.board
    steps = [step for step in week.choose_task().steps if step.box]
    if not steps:
        return
    if count := week.choose([0, 0, 1, 3, len(steps)]):
        yield
        tick(week, person, seen, steps[:count])
        return

    page = person.open(week.step_url(steps[0].number))
    buttons = page.xpath("//*[@id='node-ticks']//button[@name='done']")
    form = page.get_element_by_id("step-done")
    boxes = form.xpath(".//input[@name='done']/@value")  # A repeated step is done with its wave.
    if buttons and week.choose(["one node", "one node", "all nodes"]) == "one node":
        button = week.random.choice(buttons)
        form, values = page.get_element_by_id("node-ticks"), {"done": button.get("value")}
        ticks = steps[0].ticks[text_of(button)]
    elif boxes:
        values, ticks = {}, _ticks_of(step for step in seen.steps if step.box in boxes)
    else:
        return
    yield
    _record(week, seen, ticks, person.submit(form, values))


def finish_tasks(week, person):
    """Finish the next tasks in order, either today, on the last one's planned day or later."""
    seen = week.board
    tasks = [task for task in seen.tasks[:-1] if task.is_open]
    if not tasks:
        return
    last = week.random.choice(tasks + [task for task in seen.waves[-1:] if task.is_open] * 3)
    steps = [step for task in seen.tasks[: last.number] for step in task.steps]
    days_late = week.random.choice([None, 0, 4, 10])
    week.log(f"    up to task {last.number}, days late: {days_late}")
    yield
    if days_late is not None and (task := week.schedule.get(last.work)):
        pass_days(week, (task.ends_on - timezone.localdate()).days + days_late)
    tick(week, person, seen, steps)


def correct_completion_date(week, person):
    tasks = [task for task in week.board.tasks if not task.is_open]
    if not tasks:
        return
    task = week.random.choice(tasks)
    form = week.board.page.get_element_by_id("completion-date")
    key = change_plan(week.plan).tasks[task.number - 1].key
    yield
    day = timezone.localdate() - timedelta(week.random.choice([0, 2, 9]))
    week.log(f"    task {task.number}: {day}")
    if person.submit(form, {"task": key, "done_on": day}).page is None:
        former_day = week.done_on(task)
        for tick in task.done:
            if week.ticked_on[tick] > day or week.ticked_on[tick] == former_day:
                week.ticked_on[tick] = day


def tick(week, person, seen, steps):
    """Select the open ones of these steps in the list of the board ``seen``."""
    steps = [step for step in steps if step.box]
    reply = person.submit(seen.form, {"done": [step.box for step in steps]})
    _record(week, seen, _ticks_of(steps), reply)


def _ticks_of(steps):
    return set().union(*(step.all_ticks for step in steps))


def _record(week, seen, ticks, reply):
    week.ticked |= ticks
    week.ticked_on |= dict.fromkeys(ticks - week.board.done, timezone.localdate())
    if week.board is seen or not reply.has_warning:
        week.recorded |= ticks


def untick_step(week, person):
    """Reopen a step, or only one of its nodes."""
    steps = [step for step in week.board.steps if step.done]
    if not steps:
        return
    step = week.random.choice(steps)
    form = person.open(week.step_url(step.number)).get_element_by_id("node-ticks")
    button = week.random.choice(form.xpath(".//button[@name='remove']"))
    # "Mark as not done" also reopens the step on a node that a colleague has finished since.
    ticks = step.ticks.get(text_of(button), step.all_ticks)
    yield
    if not person.submit(form, {"remove": button.get("value")}).has_warning:
        week.ticked -= ticks & step.done
        week.recorded -= ticks


def edit_task(week, person):
    task = week.choose_task()
    page = _follow(person, _task_buttons(week, person, task), "Edit")
    if "note" not in main_form(page).inputs:  # It is an own task.
        fields = ["done_by"]
    else:
        fields = week.choose([["note"], ["done_by"], ["note", "done_by"], []])
    texts = {field: week.new_text() for field in fields}
    yield
    _write(week, person, page, task.work, texts, minutes=week.random.randrange(30, 300))


def add_task(week, person):
    page = _follow(person, _task_buttons(week, person, week.choose_task()), "Add a task")
    title = week.new_text()
    yield
    _write(week, person, page, frozenset([title]), {"title": title}, minutes=240, downtime="none")


def move_task(week, person):
    form = _task_buttons(week, person, week.choose_task())
    if directions := form.xpath(".//button[@name='move']/@value"):
        yield
        person.submit(form, {"move": week.choose(directions)})


def write_at_step(week, person):
    """Add or edit a note or an own step."""
    step = week.random.choice(week.choose_task().steps[:2])
    (links,) = person.open(week.step_url(step.number)).find_class("step-additions")
    page = _follow(person, links, week.choose([text_of(link) for link in links.iter("a")]))
    inputs = main_form(page).inputs
    if "title" in inputs and inputs["title"].value:  # A new title would look like other work.
        return
    yield
    field = "note" if "note" in inputs else "title"
    _write(week, person, page, step.work, {field: week.new_text()}, step=step.title)


def set_window(week, person):
    page = person.open(week.url("plan-tasks-window"))
    yield
    window = {"days": "saturday", "starts": "8:00", "hours": week.choose([4, 6, 12, 20])}
    if week.random.random() < 0.8:
        window["first_day"] = week.choose_day(SATURDAY)
    person.submit(main_form(page), window)


def set_copy_rate(week, person):
    page = person.open(week.url("plan-tasks-rate"))
    yield
    person.submit(main_form(page), {"rate": week.choose([150, 250, 600, 2000])})


def _task_buttons(week, person, task):
    page = person.open(week.tasks_url(task=task.number))
    return page.find_class("task-actions")[0]


def _follow(person, element, label):
    link = next(link for link in element.iter("a") if text_of(link).startswith(label))
    return person.open(link.get("href"))


def _write(week, person, page, work, texts, step="", **other_values):
    """Enter ``texts``, by field. If the form comes back, read it and save once more."""
    week.log(f"    {texts}")
    seen = str(main_form(page).form_values())
    returned = person.submit(main_form(page), texts | other_values).page
    if returned is not None:
        form = main_form(returned)
        for field, text in texts.items():
            assert form.fields[field].strip() == text, f"{text} is lost from its form"
        errors = text_of(returned.find_class("error-summary")[0])
        week.log(f"    {errors}")
        seen += errors
        if person.submit(form, {}).page is not None:
            return
        work = _work_named_on(week, returned) or work
    for text, writing in list(week.texts.items()):
        if writing.field in texts and text in seen:
            del week.texts[text]
    for field, text in texts.items():
        week.texts[text] = Writing(field, work, step)


def _work_named_on(week, page):
    """Return the work of the task in a form's heading, or of its selected step."""
    if heading := re.match(r"Edit task (\d+)", page.findtext(".//h1")):
        return week.board.tasks[int(heading[1]) - 1].work
    for label in page.xpath("//select[@name='step']//option[@selected]/text()"):
        return next(step.work for step in week.board.steps if step.number == label.split()[0])
    return None
