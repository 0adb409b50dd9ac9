// The preview of a proposal follows what is typed. Without this file it follows each save.
"use strict";

(() => {
  const frame = document.getElementById("pages");

  // Files are made from the saved proposal, which the preview no longer shows after an edit.
  const answers = document.getElementById("answers");
  let isEdited = false;
  for (const type of ["input", "change"]) {
    answers.addEventListener(type, () => { isEdited = true; });
  }
  document.getElementById("files")?.addEventListener("click", (event) => {
    if (isEdited && event.target.closest(".btn")) {
      event.preventDefault();
      event.stopPropagation();
      const note = document.createElement("p");
      note.className = "build-plan-problem";
      note.textContent = "Your changes have not been saved yet. Select “Save and preview”, then download the file.";
      document.getElementById("files-status").replaceChildren(note);
    }
  }, true);

  // Only the pages change, so that the preview stays where one has scrolled to.
  document.addEventListener("htmx:afterSwap", ({ detail }) => {
    const made = detail.target.querySelector("[data-pages]");
    const shown = frame?.contentDocument;
    if (made && shown?.body) {
      const fresh = new DOMParser().parseFromString(made.dataset.pages, "text/html");
      shown.body.replaceWith(shown.adoptNode(fresh.body));
      made.remove();
    }
  });
})();
