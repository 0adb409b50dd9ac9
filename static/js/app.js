// Small comforts. Every page works without this file.
"use strict";

(() => {
  // A rejected form says so first: the summary takes the focus.
  const summary = document.querySelector(".error-summary");
  if (summary) {
    summary.focus();
  }

  // Screen readers announce what changes, not what a page came with: its messages are said once more.
  // The next Tab goes on from the heading, not from the navigation.
  const news = document.querySelectorAll(".messages p, [data-announce]");
  if (news.length) {
    setTimeout(() => {
      document.getElementById("findings-said").textContent = Array.from(news, (each) => each.firstChild.textContent.trim()).join(" ");
    }, 500);
    const heading = document.getElementById("heading") ?? document.getElementById("main");
    if (!window.location.hash && document.activeElement === document.body && !document.querySelector("[autofocus]")) {
      heading.focus({ preventScroll: true });
      heading.blur();
    }
  }

  // <form data-autosubmit>: a choice applies at once; the button stays for everyone else.
  document.addEventListener("change", (event) => {
    const form = event.target.closest("form[data-autosubmit]");
    if (form && event.target.matches("select, [type=checkbox], [type=file]")) {
      form.requestSubmit();
    }
  });

  // <button data-copy="id">: copy the text of a field.
  const enableCopying = (button) => {
    const field = document.getElementById(button.dataset.copy);
    if (!field || !navigator.clipboard) {
      return;
    }
    button.hidden = false;
    button.addEventListener("click", async () => {
      await navigator.clipboard.writeText(field.value);
      button.textContent = "Copied";
    });
  };
  const findCopyButtons = () => document.querySelectorAll("button[data-copy][hidden]").forEach(enableCopying);
  findCopyButtons();
  document.addEventListener("htmx:load", findCopyButtons);

  // <a data-start-download>: the file that the user has asked for is ready.
  document.addEventListener("htmx:load", ({ target }) => {
    target.querySelectorAll("a[data-start-download]").forEach((link) => {
      link.removeAttribute("data-start-download");
      link.click();
    });
  });

  // <form data-passkey data-module>: the module that asks the browser for a passkey.
  if (window.PublicKeyCredential) {
    document.querySelectorAll("form[data-passkey]").forEach((form) => {
      form.hidden = false;
      form.addEventListener("submit", async (event) => {
        event.preventDefault();
        try {
          const { send } = await import(form.dataset.module);
          await send(form);
        } catch {
          form.querySelector("[role=status]").textContent = "The server cannot be reached. Try again.";
        }
      });
    });
    document.querySelectorAll("[data-without-passkeys]").forEach((note) => {
      note.hidden = true;
    });
  }

  // Who signed in anew in another tab has another token by now: forms take it along.
  const token = () => /(?:^|; )(?:__Host-csrf|csrftoken)=([^;]+)/.exec(document.cookie)?.[1];
  document.addEventListener("submit", (event) => {
    const field = event.target.elements.csrfmiddlewaretoken;
    if (field && token()) {
      field.value = token();
    }
  }, true);

  // A comment that is begun beside a form is about the field that had the focus last.
  let at = null;
  document.addEventListener("focusin", (event) => {
    if (event.target.matches("#answers :is(input, select, textarea)[name]")) {
      at = event.target;
    }
  });
  document.addEventListener("htmx:configRequest", (event) => {
    const { elt, parameters } = event.detail;
    if (parameters.csrfmiddlewaretoken && token()) {
      parameters.csrfmiddlewaretoken = token();
    }
    if (elt.id === "answers") {
      // Judging is no press of the button that was used last.
      event.detail.path = elt.getAttribute("hx-post");
      [...elt.elements].filter((each) => each.type === "submit").forEach((each) => { delete parameters[each.name]; });
    }
    if (elt.id !== "talk" || !at) {
      return;
    }
    parameters.at = at.name;
    const row = /^.+?-\d+-/.exec(at.name);
    ["was", "of"].forEach((key) => {
      const known = row && at.form.elements[`${row[0]}${key}`];
      if (known) {
        parameters[key] = known.value;
      }
    });
  });

  // What an answer comes to is said when it has changed, not after every answer.
  document.addEventListener("htmx:oobBeforeSwap", (event) => {
    const { target, fragment } = event.detail;
    if (target.id === "findings-said" && target.textContent.trim() === fragment.textContent.trim()) {
      event.detail.shouldSwap = false;
    }
  });

  // <textarea data-people="id">: after an @, the people whose names go on so.
  const called = (field) => /(?:^|[^\w@.])@([^\n@]{0,40})$/.exec(field.value.slice(0, field.selectionStart));
  const call = (field, name) => {
    const begun = called(field);
    if (begun) {
      field.setRangeText(`${name} `, field.selectionStart - begun[1].length, field.selectionStart, "end");
    }
    field.nextElementSibling.replaceChildren();
    field.focus();
  };
  document.addEventListener("input", (event) => {
    const field = event.target.closest("textarea[data-people]");
    if (!field) {
      return;
    }
    const begun = called(field);
    const names = Array.from(document.getElementById(field.dataset.people).options, (each) => each.value);
    const found = begun ? names.filter((each) => each.toLowerCase().startsWith(begun[1].toLowerCase())) : [];
    field.nextElementSibling.replaceChildren(...found.slice(0, 6).map((name) => {
      const button = document.createElement("button");
      button.type = "button";
      button.className = "btn btn-sm btn-secondary";
      button.textContent = name;
      button.addEventListener("click", () => call(field, name));
      return button;
    }));
  });

  // A lost connection keeps the text and says so.
  const connection = document.getElementById("connection");
  const say = (text) => {
    if (connection && connection.textContent !== text) {
      connection.textContent = text;
    }
  };
  const LOST = "The server cannot be reached. Your input is still on this page and will be checked when the connection is restored.";
  const NOT_SAVED = "Your changes were not saved because the server cannot be reached. They are still on this page, so save again when the connection is restored.";
  const SERVER_DOWN = [502, 503, 504]; // what a proxy responds with in place of the server
  const isReachable = () => fetch("/healthz", { redirect: "manual" }).then(({ status }) => !SERVER_DOWN.includes(status), () => false);
  let lost = false;
  const reportLostConnection = () => {
    lost = true;
    // A check that fails after a failed save must not hide that nothing was saved.
    if (connection?.textContent !== NOT_SAVED) {
      say(LOST);
    }
  };
  document.addEventListener("htmx:sendError", reportLostConnection);
  document.addEventListener("htmx:timeout", reportLostConnection);
  document.addEventListener("htmx:responseError", (event) => {
    const { xhr } = event.detail;
    if (xhr.getResponseHeader("Clusterwright-Banner")) {
      say(xhr.responseText);
    } else if (SERVER_DOWN.includes(xhr.status)) {
      reportLostConnection();
    } else {
      say("The server could not process the request. Your input has not been lost. Save the page to try again.");
    }
  });
  document.addEventListener("htmx:afterOnLoad", (event) => {
    if (event.detail.xhr.status < 400) {
      lost = false;
      say("");
    }
  });

  // Where an answer no longer has what had the focus, the answer itself takes it.
  let hadFocus = false;
  document.addEventListener("htmx:beforeSwap", ({ detail }) => {
    hadFocus = detail.target.contains(document.activeElement);
  });
  document.addEventListener("htmx:afterSettle", ({ detail }) => {
    const answer = document.getElementById(detail.target.id);
    if (hadFocus && answer && document.activeElement === document.body) {
      answer.tabIndex = -1;
      answer.focus({ preventScroll: true });
    }
  });

  // A form that answers while one types: the fields that its answer finds wrong are marked.
  document.addEventListener("htmx:afterSwap", ({ detail }) => {
    const form = detail.requestConfig.elt;
    const errors = detail.target.querySelectorAll("[data-field]");
    if (!form.matches("form") || (!errors.length && !form.querySelector("[aria-invalid]"))) {
      return;
    }
    form.querySelectorAll("[aria-invalid]").forEach((field) => {
      field.removeAttribute("aria-invalid");
      field.classList.remove("is-invalid");
    });
    errors.forEach((error) => {
      const field = document.getElementById(error.dataset.field);
      const described = new Set((field?.getAttribute("aria-describedby") ?? "").split(" ").filter(Boolean));
      field?.setAttribute("aria-invalid", "true");
      field?.classList.add("is-invalid");
      field?.setAttribute("aria-describedby", [...described.add(error.id)].join(" "));
    });
  });

  // The answers of a page: not left behind without a word, and not sent where nobody answers.
  const answers = document.querySelector("#answers, #reviewed-answers");
  if (answers) {
    const isUnsaved = () => answers.hasAttribute("data-unsaved");
    let sending = false;
    let probing = false;
    let reached = false; // just now, also where the browser takes itself for offline
    const change = ({ target }) => {
      if (target.type !== "search") {
        answers.toggleAttribute("data-unsaved", true);
        target.toggleAttribute("data-edited", true); // It no longer looks like a suggestion.
        sending = false;
      }
    };
    document.addEventListener("click", (event) => {
      if (event.target.closest("[data-discard]")) {
        sending = !(event.ctrlKey || event.metaKey || event.shiftKey);
      }
    });
    answers.addEventListener("input", change);
    answers.addEventListener("change", change);
    answers.addEventListener("submit", async (event) => {
      // The server may have stopped since the last check, so unsaved input always waits for a probe.
      if (reached || (!isUnsaved() && !lost && navigator.onLine)) {
        sending = true;
        return;
      }
      event.preventDefault();
      if (probing) {
        return;
      }
      const button = event.submitter;
      probing = true;
      reached = await isReachable();
      probing = false;
      if (!reached) {
        say(NOT_SAVED);
        return;
      }
      if (button && !button.isConnected) { // a check has replaced it in the meantime
        answers.append(Object.assign(button, { hidden: true }));
      }
      say("");
      answers.requestSubmit(button);
      reached = false;
    });
    window.addEventListener("beforeunload", (event) => {
      const comment = document.querySelector("#talk textarea:not([readonly])");
      if ((isUnsaved() && !sending) || comment?.value.trim()) {
        sending = false;
        event.preventDefault();
      }
    });
  }

  // A link opens the group that it leads into, and to a question its field.
  const enter = () => {
    const target = document.getElementById(window.location.hash.slice(1));
    for (let closed; (closed = target?.closest("details:not([open])"));) {
      closed.setAttribute("open", "");
      target.scrollIntoView();
    }
    const asked = /^#div_id_[\w-]+$/.test(window.location.hash) && document.querySelector(window.location.hash);
    const field = asked && asked.querySelector("input, select, textarea");
    if (field) {
      field.focus();
    }
  };
  window.addEventListener("hashchange", enter);
  window.addEventListener("load", enter);
})();
