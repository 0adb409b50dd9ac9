// Additions to the build plan as a web page. It can be read and printed without them.
"use strict";

(() => {
  const button = document.getElementById("print");
  button.hidden = false;
  button.addEventListener("click", () => window.print());

  // Browsers cannot repeat an element on every sheet, but they can repeat a string in the margin.
  for (const name of ["header", "footer"]) {
    const nodes = Array.from(document.querySelectorAll(`p.${name}`)).at(-1).childNodes;
    const text = Array.from(nodes, (node) => (node.nodeName === "BR" ? "\n" : node.textContent)).join("");
    document.documentElement.style.setProperty(`--running-${name}`, `"${CSS.escape(text)}"`);
  }

  // Browsers offer the clipboard only to pages with a secure address.
  for (const code of document.querySelectorAll(".step-code")) {
    const copy = Object.assign(document.createElement("button"), { type: "button", className: "step-copy", textContent: "Copy", ariaLive: "polite" });
    copy.addEventListener("click", async () => {
      try {
        await navigator.clipboard.writeText(code.textContent);
        copy.textContent = "Copied";
      } catch {
        getSelection().selectAllChildren(code);
        copy.textContent = "Press Ctrl+C";
      }
    });
    copy.addEventListener("blur", () => (copy.textContent = "Copy"));
    code.after(copy);
  }

  // On a narrow screen, tables and diagrams scroll sideways, and the keyboard must reach them.
  const observer = new ResizeObserver((entries) => {
    for (const { target } of entries) {
      if (target.scrollWidth > target.clientWidth + 1) {
        target.tabIndex = 0;
      } else {
        target.removeAttribute("tabindex");
      }
    }
  });
  document.querySelectorAll(".section > table, .picture, .step-code").forEach((each) => observer.observe(each));
})();
