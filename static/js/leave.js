// Leaving a page under Design, or Progress, saves its changes on the way. app.js tracks whether it has any.
"use strict";

(() => {
  const form = document.getElementById("answers");
  const planPath = document.querySelector(".plan-name")?.pathname;
  if (!form) {
    return;
  }
  // A save would ignore rows that have not been pasted yet, so the browser warns about those instead.
  const awaitsPaste = () => [...form.querySelectorAll(".tool textarea")].some((box) => box.value.trim());
  const isChanged = () => form.hasAttribute("data-unsaved") && !awaitsPaste();

  // Within the plan, the path is relative, because a step may be saved as another option.
  const pathOf = ({ pathname, search, hash }) => pathname.replace(planPath, "") + search + hash;
  const saveAndGo = (event, value) => {
    event.preventDefault();
    const button = Object.assign(document.createElement("button"), { name: "goto", value, hidden: true });
    form.append(button);
    form.requestSubmit(button);
  };

  document.addEventListener("click", (event) => {
    const link = event.target.closest("a[href]:not([target], [download], [data-discard], .download-status a)");
    const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey;
    if (!link || !isChanged() || opensElsewhere || event.defaultPrevented || link.origin !== location.origin) {
      return;
    }
    const staysOnPage = link.hash && link.pathname === location.pathname && link.search === location.search;
    if (planPath && !staysOnPage) {
      saveAndGo(event, pathOf(link));
    } else if (link.dataset.goto) { // On the first step, this creates the plan.
      saveAndGo(event, link.dataset.goto);
    }
  });

  // A search leaves the page as a link does.
  document.addEventListener("submit", (event) => {
    if (planPath && isChanged() && !event.defaultPrevented && event.target.matches("#find, [role=search]")) {
      const url = new URL(event.target.action);
      url.search = new URLSearchParams(new FormData(event.target));
      saveAndGo(event, pathOf(url));
    }
  });

  // The header's download saves the changes too, and starts once the page has been loaded again.
  const tools = document.querySelector(".plan-tools");
  const download = tools?.querySelector(".download-pdf > button");
  download?.addEventListener("click", (event) => {
    if (isChanged()) {
      saveAndGo(event, pathOf(new URL("#download", location.href)));
    }
  });
  if (download && location.hash === "#download") {
    history.replaceState(null, "", location.pathname + location.search);
    window.addEventListener("load", () => {
      if (!download.offsetParent) {
        tools.showPopover();
      }
      download.focus();
      download.form.requestSubmit();
    });
  }
})();
