// After a step was rejected, each live check updates its errors and removes the corrected ones.
"use strict";

(() => {
  const form = document.getElementById("answers");
  const summaryItems = () => form.querySelectorAll(".error-summary [data-error]");
  const fieldOf = (item) => document.getElementById(item.querySelector("a")?.hash.slice(1));
  const isCheck = ({ target }) => target.id === "checks";

  const removeMessage = (id) => {
    const message = document.getElementById(id);
    const ownRow = message?.closest("td[colspan]")?.parentElement;
    (ownRow ?? message)?.remove();
    for (const field of form.querySelectorAll(`[aria-describedby~="${id}"]`)) {
      const otherIds = field.getAttribute("aria-describedby").split(" ").filter((other) => other !== id);
      field.setAttribute("aria-describedby", otherIds.join(" "));
    }
  };

  // A live check sends no files, so a file's error stays until another file or answer is chosen.
  const awaitsFile = (field) => field?.type === "file" && !field.value && field.offsetParent;

  const updateError = (item, response) => {
    const id = item.dataset.error;
    const texts = Array.from(response.querySelectorAll(`[data-error="${id}"]`), (error) => error.dataset.text);
    if (texts.includes(item.textContent.trim()) || awaitsFile(fieldOf(item))) {
      return;
    }
    if (texts.length) {
      (item.querySelector("a") ?? item).textContent = texts[0];
      document.getElementById(id)?.querySelector("strong")?.replaceChildren(texts[0]);
    } else {
      item.remove();
      removeMessage(id);
    }
  };

  document.addEventListener("htmx:beforeSwap", ({ detail }) => {
    const summary = form?.querySelector(".error-summary:has([data-error])");
    if (!summary || !isCheck(detail) || !detail.shouldSwap) {
      return;
    }
    const response = new DOMParser().parseFromString(detail.serverResponse, "text/html");
    const focused = document.activeElement;
    const formerTop = focused.getBoundingClientRect().top;

    summary.setAttribute("role", "group"); // An alert would be read again after every change.
    summaryItems().forEach((item) => updateError(item, response));
    if (!summary.querySelector("li")) {
      summary.remove();
      document.title = document.title.replace(/^Error: /, "");
    }

    // Keep the field that the user is typing in where it was.
    if (form.contains(focused)) {
      window.scrollBy({ top: focused.getBoundingClientRect().top - formerTop, behavior: "instant" });
    }
  });

  // The checks mark only the first few invalid fields, but the summary may name more.
  document.addEventListener("htmx:afterSwap", ({ detail }) => {
    if (!form || !isCheck(detail)) {
      return;
    }
    for (const field of Array.from(summaryItems(), fieldOf)) {
      if (field?.matches(".form-control, .form-select")) {
        field.setAttribute("aria-invalid", "true");
        field.classList.add("is-invalid");
      }
    }
  });
})();
