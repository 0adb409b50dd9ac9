// Grids: keys, fill down, pasted rows, more rows. Without this file they are plain forms.
"use strict";

(() => {
  const PICK = "input.cell, select.cell, details.picks, input.form-check-input:not([name$='-gone'])";
  const form = document.getElementById("answers");
  if (!form) {
    return;
  }

  // What happened, said once, with a way back.
  const notice = document.createElement("p");
  notice.className = "grid-notice";
  const said = document.createElement("span");
  said.setAttribute("role", "status");
  const back = document.createElement("button");
  back.type = "button";
  back.className = "btn btn-sm btn-link";
  back.textContent = "Undo";
  back.hidden = true;
  const rest = document.createElement("button");
  rest.type = "submit";
  rest.className = "btn btn-sm btn-secondary";
  rest.setAttribute("form", form.id);
  rest.hidden = true;
  notice.append(said, rest, back);
  document.querySelector(".save-bar")?.append(notice);

  let used = null;
  let undo = null;
  const say = (text, takeBack = null) => {
    if (said.textContent !== text) {
      said.textContent = text;
    }
    undo = takeBack;
    back.hidden = !undo;
    rest.hidden = true;
  };

  const fieldOf = (cell) => cell && cell.querySelector(PICK);
  const cellAt = (row, column) => fieldOf(row.cells[column]);
  const columnOf = (field) => field.closest("td, th").cellIndex;
  const rowsOf = (table) => [...table.tBodies[0].rows];
  const entry = (field) => (field.matches("details") ? field.querySelector("summary") : field);

  const read = (field) => {
    if (field.matches("details")) {
      return [...field.querySelectorAll("input")].map((box) => box.checked);
    }
    return field.type === "checkbox" ? field.checked : field.value;
  };

  const write = (field, value) => {
    entry(field).toggleAttribute("data-edited", true);
    if (field.matches("details")) {
      const boxes = [...field.querySelectorAll("input")];
      boxes.forEach((box, at) => { box.checked = value[at]; });
      tell(field);
    } else if (field.type === "checkbox") {
      field.checked = value;
    } else {
      field.value = value;
    }
  };

  // The summary of several boxes says which are ticked.
  const tell = (field) => {
    const ticked = [...field.querySelectorAll("input:checked")].map((box) => box.parentElement.textContent.trim());
    field.querySelector("summary").lastElementChild.textContent = ticked.join(", ") || "Not set";
  };

  const total = (table) => form.elements[`${table.dataset.grid}-total`];

  const addRow = (table) => {
    const name = table.dataset.grid;
    const count = total(table);
    const model = document.querySelector(`template[data-grid-row="${name}"]`);
    if (!model) {
      return null;
    }
    if (Number(count.value) >= Number(table.dataset.most)) {
      say(`A page can hold up to ${table.dataset.most} rows. Save your changes before you add more.`);
      return null;
    }
    const rows = rowsOf(table);
    const last = rows[rows.length - 1];
    const holder = document.createElement("tbody");
    const number = rows.filter((row) => "new" in row.dataset).length + 1;
    holder.innerHTML = model.innerHTML.replaceAll("__n__", count.value).replaceAll("__k__", number);
    const row = holder.rows[0];
    table.tBodies[0].append(row);
    count.value = Number(count.value) + 1;
    table.closest(".grid-scroll").hidden = false;
    const owner = row.querySelector("input[name$='-owner']");
    if (owner && last) {
      owner.value = last.querySelector("input[name$='-owner']")?.value ?? last.cells[0].textContent.trim();
    }
    return row;
  };

  // The labels of a new row call it by its name, once it has one.
  const labels = new WeakMap();
  const retitle = (row) => {
    const name = row.querySelector("input[name$='-name']")?.value.trim();
    const owner = row.querySelector("input[name$='-owner']")?.value.trim();
    const title = name ? name + (owner ? ` on ${owner}` : "") : row.dataset.new;
    row.querySelectorAll("[aria-label], .visually-hidden").forEach((each) => {
      const named = each.hasAttribute("aria-label");
      if (!labels.has(each)) {
        labels.set(each, named ? each.getAttribute("aria-label") : each.textContent);
      }
      const label = labels.get(each).replace(row.dataset.new, () => title);
      if (named) {
        each.setAttribute("aria-label", label);
      } else {
        each.textContent = label;
      }
    });
  };

  // A new row that nobody has typed in yet.
  const isBlank = (row) => {
    const name = row.querySelector("input[name$='-name']");
    return name?.value === "" && !row.querySelector("input[name$='-was']") && [...row.querySelectorAll(PICK)].every((field) => (
      field.matches("details") ? !field.querySelector("input:checked")
        : field.matches("select") ? field.selectedIndex <= 0 || field.options[field.selectedIndex].defaultSelected
          : field.name.endsWith("-owner") || (field.type === "checkbox" ? field.checked === field.defaultChecked : field.value === field.defaultValue)));
  };

  const changed = (field) => field.dispatchEvent(new Event("change", { bubbles: true }));

  // The server reads what is pasted, as it does without this file, and answers the page with it.
  const pastedPage = async (table, at, text) => {
    const name = table.dataset.grid;
    const sent = new FormData(form);
    sent.set(`paste-${name}`, "1");
    sent.set(`${name}-at`, at);
    sent.set(`${name}-text`, text);
    const answer = await fetch(form.action, { method: "POST", body: sent });
    if (answer.redirected) {
      throw new Error("You have been signed out. Save the page to sign in again. Your changes will be kept.");
    }
    if ([502, 503, 504].includes(answer.status)) {
      throw new TypeError(answer.statusText); // as fetch does when the connection is lost
    }
    if (!answer.ok) {
      throw new Error("The server could not process the request. Your changes are still on this page. Save them, then paste again.");
    }
    return new DOMParser().parseFromString(await answer.text(), "text/html");
  };

  const paste = async (field, text) => {
    const table = field.closest("table");
    const at = (field.querySelector("input") ?? field).name;
    table.inert = true;
    let page;
    try {
      page = await pastedPage(table, at, text);
    } catch (error) {
      say(`The rows were not pasted. ${error instanceof TypeError ? "The server cannot be reached. Your changes are still on this page. Paste again when you are back online." : error.message}`);
      return;
    } finally {
      table.inert = false;
      entry(field).focus();
    }
    // The heads come along: a column that was not shown is, where something was pasted.
    const old = [table.tHead, table.tBodies[0]];
    const answer = page.querySelector(`table[data-grid="${table.dataset.grid}"]`);
    const pasted = [answer.tHead, answer.tBodies[0]].map((part) => document.adoptNode(part));
    const rows = pasted[1];
    const before = total(table).value;
    table.replaceChildren(...pasted);
    total(table).value = page.querySelector(`[name="${table.dataset.grid}-total"]`).value;
    const focus = () => {
      const cell = table.querySelector(`[name="${at}"]`)?.closest(PICK);
      if (cell) {
        entry(cell).focus();
        changed(cell);
      }
    };
    const takeBack = () => {
      table.replaceChildren(...old);
      total(table).value = before;
      focus();
    };
    say([...page.querySelectorAll("#said p")].map((line) => line.textContent).join(" "), takeBack);
    focus();
    // What is typed from now on would go with it.
    rows.addEventListener("input", () => {
      if (undo === takeBack) {
        say(said.textContent);
      }
    }, { once: true });
  };

  const fillDown = (field) => {
    const table = field.closest("table");
    const rows = rowsOf(table);
    const column = columnOf(field);
    const inner = [...field.closest("td").querySelectorAll(PICK)].indexOf(field);
    const value = read(field);
    const changes = [];
    rows.slice(rows.indexOf(field.closest("tr")) + 1).forEach((row) => {
      const target = row.cells[column] && row.cells[column].querySelectorAll(PICK)[inner];
      if (target) {
        changes.push([target, read(target)]);
        write(target, value);
      }
    });
    const after = Number(table.dataset.after ?? 0);
    if (changes.length || after) {
      const more = after ? ` ${after} more row${after === 1 ? " is on a later page" : "s are on later pages"}.` : "";
      say(`Filled ${changes.length} cell${changes.length === 1 ? "" : "s"} below.${more}`, changes.length && (() => {
        changes.forEach(([target, old]) => write(target, old));
        entry(changes[0][0]).focus();
        changed(changes[0][0]);
      }));
      // What is searched for leaves rows out that a save of the whole list would reach.
      const source = (field.querySelector("input") ?? field).name;
      rest.hidden = !after || "found" in table.dataset || source.endsWith("-name");
      rest.textContent = `Fill remaining ${after === 1 ? "row" : "rows"} and save`;
      rest.name = "fill";
      rest.value = source;
      changed(field);
    }
  };

  back.addEventListener("click", () => {
    undo();
    say("Undone.");
  });

  const move = (field, step) => {
    const table = field.closest("table");
    const rows = rowsOf(table);
    const column = columnOf(field);
    const inner = [...field.closest("td, th").querySelectorAll(PICK)].indexOf(field);
    const at = rows.indexOf(field.closest("tr")) + step;
    let row = rows[at];
    if (!row && step > 0) {
      row = addRow(table);
      const first = row && row.querySelector(PICK);
      const name = row && (row.querySelector("input[name$='-name']") ?? first);
      if (name) {
        entry(name).focus();
      }
      return;
    }
    const target = row && row.cells[column] && (row.cells[column].querySelectorAll(PICK)[inner] ?? cellAt(row, column));
    if (target) {
      entry(target).focus();
      target.select?.();
    }
  };

  // On to the buttons below the grid, or what follows them.
  const leave = (table) => {
    const tools = table.closest("section").querySelector(".grid-tools");
    const stops = [...document.querySelectorAll("a[href], button, input, select, textarea, summary")];
    stops.find((each) => (
      tools.compareDocumentPosition(each) & Node.DOCUMENT_POSITION_FOLLOWING
        && each.checkVisibility() && each.tabIndex >= 0 && each.type !== "hidden"
    ))?.focus();
  };

  form.addEventListener("keydown", (event) => {
    if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "s") {
      event.preventDefault();
      form.requestSubmit(form.querySelector(".save-bar [name=stay]"));
      return;
    }
    if (event.key === "Enter" && event.target.matches(".grid-tool input")) {
      event.preventDefault();
      event.target.closest(".grid-tool").querySelector("button").click();
      return;
    }
    const field = event.target.closest(PICK);
    if (!field || !field.closest("table.grid") || event.isComposing) {
      return;
    }
    if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "d") {
      event.preventDefault();
      fillDown(field);
    } else if (event.key === "Escape") {
      event.preventDefault();
      if (field.open) {
        field.open = false;
        entry(field).focus();
      } else {
        leave(field.closest("table"));
      }
    } else if (event.key === "Enter" && !field.matches("details") && !event.ctrlKey && !event.metaKey) {
      event.preventDefault();
      move(field, event.shiftKey ? -1 : 1);
    } else if ((event.key === "ArrowDown" || event.key === "ArrowUp") && field.matches("input.cell:not([list])") && !event.altKey) {
      event.preventDefault();
      const step = event.key === "ArrowDown" ? 1 : -1;
      if (rowsOf(field.closest("table"))[rowsOf(field.closest("table")).indexOf(field.closest("tr")) + step]) {
        move(field, step);
      }
    }
  });

  form.addEventListener("paste", (event) => {
    const field = event.target.closest("table.grid input.cell, table.grid select.cell, table.grid details.picks");
    const text = event.clipboardData?.getData("text/plain").replace(/\r?\n$/, "") ?? "";
    if (field && /[\t\n]/.test(text)) {
      event.preventDefault();
      paste(field, text);
    }
  });

  form.addEventListener("click", (event) => {
    const button = event.target.closest("button[data-grid-add]");
    const table = button && form.querySelector(`table[data-grid="${button.dataset.gridAdd}"]`);
    // A row that is still free is used first, unless the person stands in it already.
    const free = table && rowsOf(table).find(isBlank);
    const row = free && !free.contains(used) ? free : table && addRow(table);
    if (row) {
      event.preventDefault();
      const empty = table.closest("section").querySelector("[data-none]");
      if (empty) {
        empty.hidden = true;
      }
      entry(row.querySelector("input[name$='-name']") ?? row.querySelector(PICK)).focus();
    }
  });

  // Leaving saves the table, which can remove rows. A row's link must then find its item by name.
  form.addEventListener("click", ({ target }) => {
    const link = target.closest(".grid:not(.has-owners) .grid-actions a");
    const name = link?.closest("tr").querySelector("[name$='-name'], [name$='-was']");
    if (name && form.querySelector("[name$='-gone']:checked")) {
      link.search = new URLSearchParams({ item: name.value });
    }
  });

  form.addEventListener("input", (event) => {
    const row = event.target.matches("[name$='-name'], [name$='-owner']") && event.target.closest("tr[data-new]");
    if (row) {
      retitle(row);
    }
  });

  form.addEventListener("change", (event) => {
    const picks = event.target.closest("details.picks");
    if (picks) {
      tell(picks);
    }
  });

  // The button below the grid fills down from the cell that was used last.
  form.addEventListener("focusin", (event) => {
    const field = event.target.closest(PICK);
    const table = field?.closest("table.grid");
    if (!table) {
      return;
    }
    used = field;
    form.querySelectorAll("[data-fill]").forEach((button) => {
      button.hidden = button.dataset.fill !== table.dataset.grid;
    });
  });
  document.querySelectorAll("table.grid").forEach((table) => {
    const fill = document.createElement("button");
    fill.type = "button";
    fill.className = "btn btn-sm btn-secondary";
    fill.dataset.fill = table.dataset.grid;
    fill.hidden = true;
    fill.textContent = "Fill down";
    fill.title = "Copy the value of the selected cell to all cells below";
    fill.addEventListener("click", () => {
      if (used && used.isConnected) {
        fillDown(used);
        entry(used).focus();
      }
    });
    table.closest("section").querySelector(".grid-tools").prepend(fill);
  });
})();
