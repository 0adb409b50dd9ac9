// Every form that posts is sent once, and works again if its page stays or returns.
"use strict";

(() => {
  const MIN_WAIT_MS = 1000;
  const MAX_WAIT_MS = 60000;

  // A field named "method" would hide the form's own property.
  const isPost = (form, button) => (button?.getAttribute("formmethod") ?? form?.getAttribute("method")) === "post";
  const cancel = (event) => {
    event.preventDefault();
    event.stopImmediatePropagation();
  };

  // After a quick response, the second click of a double click lands on the next page.
  window.addEventListener("click", (event) => {
    const button = event.target.closest("button");
    if (event.detail === 2 && button?.type === "submit" && isPost(button.form, button)) {
      cancel(event);
    }
  }, true);

  // htmx would queue a second press and send it after the first. Live checks are not presses.
  document.addEventListener("htmx:confirm", (event) => {
    const { elt, verb, triggeringEvent } = event.detail;
    const isPress = ["click", "submit"].includes(triggeringEvent?.type);
    if (verb === "post" && isPress && elt.classList.contains("htmx-request")) {
      event.preventDefault();
    }
  });

  // The submission that is waiting for its response. A page can only wait for one.
  let pending = null;
  let timer = null;

  const release = () => {
    clearTimeout(timer);
    pending?.button?.removeAttribute("aria-disabled");
    if (pending?.status) {
      pending.status.textContent = pending.statusText;
    }
    pending = null;
  };
  const releaseAfter = (milliseconds) => {
    clearTimeout(timer);
    timer = setTimeout(release, milliseconds);
  };

  // <p data-import-status="text">: shows the file's name during an import, or else this text.
  const showProgress = (form, status) => {
    const file = Array.from(form.querySelectorAll("[type=file]"), (input) => input.files[0]).find(Boolean);
    status.textContent = file ? `Importing ${file.name}. Large files can take up to a minute.` : status.dataset.importStatus;
  };

  window.addEventListener("submit", (event) => {
    if (event.target === pending?.form) {
      cancel(event);
    }
  }, true);

  // This runs after all other listeners, which may have postponed the submission or taken it over.
  window.addEventListener("submit", ({ target: form, submitter: button, defaultPrevented }) => {
    if (defaultPrevented || !isPost(form, button)) {
      return;
    }
    release();
    const status = form.querySelector("[data-import-status]");
    pending = { form, button, status, statusText: status?.textContent };
    button?.setAttribute("aria-disabled", "true"); // A disabled button would lose its value and the focus.
    if (status) {
      showProgress(form, status);
    }
    releaseAfter(MIN_WAIT_MS);
  });

  // The wait is extended only when the page starts to leave, which it does not for a new tab.
  // <form data-download>: the response is a file, and browsers do not report its arrival.
  const waitForNextPage = () => {
    if (pending && !pending.form.hasAttribute("data-download")) {
      releaseAfter(MAX_WAIT_MS);
    }
  };
  window.navigation?.addEventListener("navigate", ({ signal }) => {
    const submission = pending;
    waitForNextPage();
    signal.addEventListener("abort", () => { // The user has stopped the request.
      if (pending === submission) {
        release();
      }
    });
  });
  window.addEventListener("beforeunload", (event) => {
    waitForNextPage();
    setTimeout(() => {
      if (event.defaultPrevented) { // The user was asked about unsaved input, and may have stayed.
        release();
      }
    });
  });
  window.addEventListener("pagehide", release); // Back may restore the page as it was left.
})();
