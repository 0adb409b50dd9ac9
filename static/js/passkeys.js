// Passkeys: <form data-passkey="make"> or "use" hands the browser's answer to the server.
// app.js fetches this module once such a form is sent.
const CANCELLED = "No passkey was used. Try again, or use a different method.";
const FAILED = "Your browser could not use a passkey on this site.";

const bytes = (text) => {
  const plain = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(plain, (letter) => letter.charCodeAt(0));
};
const text = (buffer) => {
  const plain = String.fromCharCode(...new Uint8Array(buffer));
  return btoa(plain).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
};

// What the server asks for, with text where the browser wants bytes, and the answer back.
const asked = ({ publicKey }) => {
  const withId = (key) => ({ ...key, id: bytes(key.id) });
  const options = { ...publicKey, challenge: bytes(publicKey.challenge) };
  if (options.user) {
    options.user = withId(options.user);
  }
  for (const list of ["excludeCredentials", "allowCredentials"]) {
    if (options[list]) {
      options[list] = options[list].map(withId);
    }
  }
  return { publicKey: options };
};
const answered = (credential) => {
  const response = {};
  for (const part of ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"]) {
    if (credential.response[part]) {
      response[part] = text(credential.response[part]);
    }
  }
  response.transports = credential.response.getTransports?.() ?? [];
  return {
    id: credential.id,
    rawId: text(credential.rawId),
    type: credential.type,
    response,
    clientExtensionResults: credential.getClientExtensionResults(),
  };
};

const optionsFor = async (form) => {
  const given = document.getElementById("passkey-options");
  if (given) {
    return JSON.parse(given.textContent);
  }
  const answer = await fetch(form.action, { headers: { Accept: "application/json" } });
  return (await answer.json()).request_options;
};

export const send = async (form) => {
  const status = form.querySelector("[role=status]");
  status.textContent = "";
  try {
    const options = asked(await optionsFor(form));
    const credential = form.dataset.passkey === "make"
      ? await navigator.credentials.create(options)
      : await navigator.credentials.get(options);
    form.elements.credential.value = JSON.stringify(answered(credential));
    form.submit();
  } catch (error) {
    status.textContent = error.name === "NotAllowedError" ? CANCELLED : FAILED;
  }
};
