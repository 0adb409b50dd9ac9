// The preview of a proposal follows what is typed, and changing tabs keeps unsaved input.
// Without this file, the preview follows each save and each tab is a page.
"use strict";

(() => {
  const frame = document.getElementById("pages");

  // Files are made from the saved proposal, which the preview no longer shows after an edit.
  const answers = document.getElementById("answers");
  document.addEventListener("click", (event) => {
    const button = event.target.closest("#files .btn, .download-pdf > .btn");
    if (button && answers.hasAttribute("data-unsaved")) {
      event.preventDefault();
      event.stopPropagation();
      const note = document.createElement("p");
      note.className = "build-plan-problem";
      note.textContent = "Your changes have not been saved yet. Select “Save”, then download the file.";
      const status = button.form?.querySelector(".download-status") ?? document.getElementById("files-status");
      status.replaceChildren(note);
    }
  }, true);

  const tabs = [...document.querySelectorAll("a[data-tab]")];
  const show = (tab) => {
    for (const each of tabs) {
      document.getElementById(each.dataset.tab)?.classList.toggle("is-shown", each === tab);
      each.ariaCurrent = each === tab ? "page" : null;
    }
    answers.action = tab.href;
    history.replaceState(null, "", tab.href);
  };
  const reveal = (hash) => {
    const part = document.getElementById(hash.slice(1))?.closest(".offer-tab");
    if (part) show(tabs.find((each) => each.dataset.tab === part.id));
  };
  reveal(location.hash);
  document.addEventListener("click", (event) => {
    const link = event.target.closest("a");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (tabs.includes(link) && document.getElementById(link.dataset.tab)?.matches(".offer-tab")) {
      event.preventDefault();
      if (location.hash) location.replace("#main"); // a tab stays visible while it has the target
      show(link);
    } else if (link.getAttribute("href")?.startsWith("#")) {
      reveal(link.hash);
    }
  });

  // A passage opens its field on this page, or its own form once any other input has been saved.
  const openPassage = (event) => {
    const link = event.target.closest("a.passage");
    if (!link) return;
    link.target = "_top";
    if (link.hash) {
      event.preventDefault();
      reveal(link.hash);
      const target = document.getElementById(link.hash.slice(1));
      target.closest("details")?.setAttribute("open", "");
      const field = target.closest(".table-section")?.querySelector(".cell") ?? target;
      field.focus();
    } else if (answers.hasAttribute("data-unsaved")) {
      event.preventDefault();
      const value = new URLSearchParams(link.search).get("passage");
      const button = Object.assign(document.createElement("button"), { name: "passage", value, hidden: true });
      answers.append(button);
      answers.requestSubmit(button);
    }
  };
  const watchPassages = () => frame?.contentDocument.addEventListener("click", openPassage);
  frame?.addEventListener("load", watchPassages);
  watchPassages();

  // A price that follows its cost is shown in gray. A remembered one gives way, unless it was typed over.
  document.addEventListener("htmx:afterSwap", ({ detail }) => {
    for (const { dataset } of detail.target.querySelectorAll("[data-price-of]")) {
      const input = document.getElementById(dataset.priceOf);
      if (!input) continue;
      input.placeholder = dataset.markedUp;
      if ("follows" in dataset && input.value === input.defaultValue) input.value = "";
    }
  });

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
