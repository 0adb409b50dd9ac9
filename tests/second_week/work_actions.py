"""Recording progress, and writing in the tasks and steps."""

import re
from calendar import SATURDAY
from datetime import timedelta

from django.utils import timezone

from planner.change_plan import change_plan
from tests.second_week.clock import pass_days
from tests.second_week.person import main_form
from tests.second_week.week import Writing
from tests.web.wizard.pages import text_of


def tick_steps(week, person):
    """Finish a task, or its next few checkboxes."""
    seen = week.board
    steps = week.choose_task().steps
    boxes = [box for step in steps for box in step.boxes.items()]
    boxes = dict(boxes[: week.choose([1, 3, len(boxes)])])
    if not boxes:
        return
    yield
    tick(week, person, seen, boxes)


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
    tick(week, person, seen, dict(box for step in steps for box in step.boxes.items()))


def correct_completion_date(week, person):
    tasks = [task for task in week.board.tasks if not task.is_open]
    if not tasks:
        return
    task = week.random.choice(tasks)
    (form,) = task.steps[0].row.xpath("//form[@id='completion-date']")
    key = change_plan(week.plan).tasks[task.number - 1].key
    yield
    day = timezone.localdate() - timedelta(week.random.choice([0, 2, 9]))
    week.log(f"    task {task.number}: {day}")
    if person.submit(form, {"task": key, "done_on": day}).page is None:
        former_day = week.done_on(task)
        for tick in task.done:
            if week.ticked_on[tick] > day or week.ticked_on[tick] == former_day:
                week.ticked_on[tick] = day


def tick(week, person, seen, boxes):
    is_current = week.board is seen
    reply = person.submit(next(seen.steps[0].row.iterancestors("form")), {"done": list(boxes)})
    ticks = set().union(*boxes.values())
    week.ticked |= ticks
    week.ticked_on |= dict.fromkeys(ticks - week.board.done, timezone.localdate())
    if is_current or not reply.has_warning:
        week.recorded |= ticks


def untick_step(week, person):
    steps = [step for step in week.board.steps if step.done]
    if not steps:
        return
    step = week.random.choice(steps)
    (button,) = step.row.iter("button")
    yield
    (form,) = button.xpath("//form[@id=$id]", id=button.get("form"))
    reply = person.submit(form, {button.get("name"): button.get("value")})
    if not reply.has_warning:
        week.ticked -= step.done
        # The button reopens the whole step, also on a node that a colleague has finished since.
        week.recorded -= step.done.union(*step.boxes.values())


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
    label = week.choose([text_of(link) for link in step.row.iter("a")])
    page = _follow(person, step.row, label)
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
