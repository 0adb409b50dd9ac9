// Conveniences for the wizard's steps, which also work without this file.
"use strict";

(() => {
  // A page that was posted cannot be fetched again, so make Back and Reload open the step itself.
  window.history.replaceState(null, "", window.location.href);

  // The drawing shows the effect of a selected change or task. On a phone, it is below the list.
  document.querySelector(".recommended")?.addEventListener("change", () => {
    document.querySelector("[name=shown][value=after]")?.click();
  });
  document.getElementById("tasks")?.addEventListener("click", (event) => {
    const board = document.getElementById("board");
    if (event.target.closest("a")?.hash === "#board" && getComputedStyle(board).position === "static") {
      board.scrollIntoView();
    }
  });

  const form = document.getElementById("answers");
  if (!form) {
    return;
  }

  form.addEventListener("input", ({ target }) => {
    // A choice and its "Another number" field answer the same question, so the later one counts.
    const other = form.elements[`${target.name}_other`];
    if (other) {
      other.value = "";
    } else if (target.name.endsWith("_other") && target.value) {
      form.querySelectorAll(`[name="${target.name.slice(0, -"_other".length)}"]`).forEach((radio) => {
        radio.checked = false;
      });
    }
  });

  // The model and sizes of kept hardware say nothing about new hardware, and vice versa. They are
  // cleared unless the user has just typed them, and return with the former selection.
  form.addEventListener("input", ({ target }) => {
    for (const field of form.querySelectorAll(`[data-origin-field="${target.name}"]`)) {
      const { storedOrigin, storedText } = field.dataset;
      if (target.value === storedOrigin) {
        field.value ||= storedText;
      } else if (field.value === storedText) {
        field.value = "";
      }
    }
  });

  // A live part is updated in place, so that its fields keep the focus and a click is never lost.
  const update = (old, fresh) => {
    if (old.nodeName !== fresh.nodeName || old.nodeType !== Node.ELEMENT_NODE || old.name !== fresh.name) {
      old.replaceWith(fresh);
      return;
    }
    const { value, checked } = fresh;
    old.getAttributeNames().filter((name) => !fresh.hasAttribute(name)).forEach((name) => old.removeAttribute(name));
    [...fresh.attributes].forEach((each) => old.setAttribute(each.name, each.value));
    const [was, now] = [[...old.childNodes], [...fresh.childNodes]];
    now.forEach((child, index) => (was[index] ? update(was[index], child) : old.append(child)));
    was.slice(now.length).forEach((child) => child.remove());
    if (old.matches("[type=checkbox], [type=radio]")) {
      old.checked = checked;
    } else if (old.matches("input, select") && old !== document.activeElement) {
      old.value = value;
    }
  };
  let outdated = false; // whether the user has entered more since the last request
  form.addEventListener("input", () => { outdated = true; });
  form.addEventListener("htmx:beforeRequest", () => { outdated = false; });

  // Opening a fix checks the answers too, so a live check that is still due would only close it.
  let skipsDueCheck = false;
  form.addEventListener("input", () => { skipsDueCheck = false; });
  document.addEventListener("htmx:beforeRequest", ({ target }) => {
    if (target.name === "fix") {
      skipsDueCheck = true;
      outdated = false;
    }
  });
  // A check that arrives after the save would answer for a different plan than the page shows.
  form.addEventListener("submit", ({ submitter }) => {
    if (submitter?.name !== "check") {
      skipsDueCheck = true;
      window.htmx.trigger(form, "htmx:abort");
    }
  });
  form.addEventListener("htmx:confirm", (event) => {
    if (skipsDueCheck && event.target === form) {
      event.preventDefault();
    }
  });

  form.addEventListener("htmx:oobBeforeSwap", ({ detail }) => {
    if (detail.target.matches("[data-live]")) {
      detail.shouldSwap = false;
      if (!outdated) {
        update(detail.target, detail.fragment);
      }
    }
    detail.fragment.querySelectorAll("[data-for]").forEach(({ dataset }) => {
      document.getElementById(dataset.for)?.setAttribute("placeholder", dataset.text);
    });
  });

  // Loading a page for a button such as "Add a card" would lose whatever is typed in the meantime.
  const fetchPage = async (button) => {
    const entries = () => new URLSearchParams(new FormData(form)).toString();
    const sent = entries();
    const body = new FormData(form);
    body.append(button.name, button.value);
    const html = await (await fetch(form.action, { method: "POST", body })).text();
    return sent === entries() ? new DOMParser().parseFromString(html, "text/html") : fetchPage(button);
  };
  const showPage = (page, button) => {
    const active = document.activeElement;
    const { id, selectionStart, selectionEnd } = active;
    window.htmx.trigger(form, "htmx:abort");
    if (page.getElementById("answers").hasAttribute("data-unsaved")) {
      form.toggleAttribute("data-unsaved", true);
    }
    for (const selector of ["#answers", "#stops", ".step > .board"]) {
      document.querySelector(selector)?.replaceChildren(...page.querySelector(selector).childNodes);
    }
    window.htmx.process(document.getElementById("checks"));
    const field = active === button ? null : document.getElementById(id);
    field?.closest("details")?.setAttribute("open", "");
    (field ?? form.querySelector("[autofocus]") ?? form.querySelector(".error-summary"))?.focus();
    if (field?.type === "text") {
      field.setSelectionRange(selectionStart, selectionEnd);
    }
    rows = visibleRows();
  };
  let updatesInPlace = true;
  let isLoading = false;
  form.addEventListener("submit", async (event) => {
    const button = event.submitter;
    if (button?.name !== "check" || !updatesInPlace) {
      return;
    }
    event.preventDefault();
    if (isLoading) {
      return;
    }
    isLoading = true;
    const page = await fetchPage(button).catch(() => null);
    isLoading = false;
    if (page?.getElementById("answers")) {
      showPage(page, button);
    } else {
      // An ordinary request shows what went wrong, such as an expired session.
      updatesInPlace = false;
      form.requestSubmit(button);
    }
  });

  // The questions that an answer reveals must not stay hidden behind the pinned buttons.
  const visibleRows = () => [...form.querySelectorAll(".row-of, .group")].filter((row) => row.offsetParent);
  let rows = visibleRows();
  form.addEventListener("change", () => {
    const revealed = visibleRows().filter((row) => !rows.includes(row));
    rows = visibleRows();
    revealed.at(-1)?.scrollIntoView({ block: "nearest" });
  });
  form.addEventListener("toggle", ({ target }) => {
    rows = visibleRows();
    if (target.open && target.contains(document.activeElement)) {
      target.scrollIntoView({ block: "nearest" });
    }
  }, true);

  // With a report or an export, the first step does not lead to the second.
  const next = () => form.querySelector(".step-nav .btn-primary");
  const nextLabel = next().textContent;
  form.addEventListener("change", () => {
    const hasFile = [...form.querySelectorAll("[type=file]")].some((input) => input.value && input.offsetParent);
    const label = hasFile ? "Next: Import the file" : nextLabel;
    if (next().textContent !== label) {
      next().textContent = label;
    }
  });

  // A text field would drop the line breaks of spreadsheet rows, which the server spreads over the table.
  form.addEventListener("paste", (event) => {
    const value = event.clipboardData.getData("text/plain");
    if (event.target.matches("[data-paste] input") && /[\t\n]/.test(value.trim())) {
      event.preventDefault();
      form.append(Object.assign(document.createElement("input"), { type: "hidden", name: event.target.name, value }));
      form.requestSubmit(form.querySelector(".step-nav [name=check]"));
    }
  });
})();
