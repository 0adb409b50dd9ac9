// Conveniences for the wizard's steps, which also work without this file.
"use strict";

(() => {
  const form = document.getElementById("answers");
  if (!form) {
    return;
  }
  let changed = form.hasAttribute("data-unsaved");

  form.addEventListener("input", ({ target }) => {
    changed = true;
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

  form.elements.export?.addEventListener("change", () => document.getElementById("import").click());

  // A link to another page of the plan saves the changed answers on its way.
  document.addEventListener("click", (event) => {
    const link = event.target.closest("a[data-goto]");
    if (!link || !changed || event.ctrlKey || event.metaKey || event.shiftKey) {
      return;
    }
    event.preventDefault();
    const button = Object.assign(document.createElement("button"), { name: "goto", value: link.dataset.goto, hidden: true });
    form.append(button);
    form.requestSubmit(button);
  });
})();
