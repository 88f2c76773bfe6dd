// Progressive enhancements. Every page also works without this script, and the comments say how.

// Copy button. Without it, one click selects the message.
for (const button of document.querySelectorAll("[data-copy]")) {
  button.hidden = false;
  button.addEventListener("click", () => {
    getSelection().selectAllChildren(document.getElementById(button.dataset.copy));
    document.execCommand("copy"); // the Clipboard API needs a secure origin
    button.textContent = button.dataset.done;
  });
}

// Keyboard shortcuts for the desk. Without them, Tab and Enter do the same.
document.addEventListener("keydown", (e) => {
  if (e.target.matches("input, textarea, select") || e.ctrlKey || e.metaKey || e.altKey) return;
  const rows = [...document.querySelectorAll(".work li[id]")];
  const row = document.activeElement.closest(".work li[id]"), at = rows.indexOf(row);
  const startsSearch = e.target === document.body && document.querySelector("main.desk") && /^[\p{L}\d]$/u.test(e.key);
  if (startsSearch) return document.querySelector("[type=search]").focus(); // the field then receives the character
  const keys = {
    ArrowDown: () => rows[Math.min(at + 1, rows.length - 1)]?.focus(),
    ArrowUp: () => rows[Math.max(at - 1, 0)]?.focus(),
    Enter: () => row?.querySelector(".row-case a").click(),
    1: () => row?.querySelector(".row-action > .act, .row-action > form .act")?.click(),
    n: () => (row?.querySelector(".row-minor .act") ?? document.querySelector("[data-next]"))?.click(),
    "/": () => document.querySelector("[type=search]")?.focus(),
  };
  const act = keys[e.key.toLowerCase()] ?? keys[e.key];
  if (!act || e.key === "Enter" && (!row || e.target !== row)) return;
  e.preventDefault();
  act();
});
// Focus the first field, but not in the form that approves a restored database, which a stray Enter must not send.
// Nor in the answers to a request for an opinion, because that would scroll past the application.
// A list says itself where the user was.
if (!document.querySelector(".list-field [autofocus]")) document.querySelector(":is(:is(form.do, .kind[open]) :is(input:not([type=hidden], [name=reinstate]), textarea, select), input[form=sheet], .do .act):not(.answers *)")?.focus();
for (const button of document.querySelectorAll("[data-print]")) {
  button.hidden = false;
  button.addEventListener("click", () => print());
  if (!button.closest(".audit")) button.focus(); // an audit is read before it is printed
  // Print a slip at the counter at once, unless the user reloaded the page or went back to it. Enter then starts the next case.
  if (button.dataset.print === "now" && performance.getEntriesByType("navigation")[0]?.type === "navigate") {
    document.querySelector("[data-next]")?.focus();
    addEventListener("load", () => print());
  }
}

// Unfold an audit's lists for printing. Recent browsers print them without the script.
addEventListener("beforeprint", () => document.querySelectorAll(".audit-list").forEach((list) => (list.open = true)));

// The bar under the work list shows the actions that all selected cases allow. Without the script, the confirmation
// page shows them.
const caseBoxes = () => [...document.querySelectorAll(".work [data-offers]")];
const updateBar = () => {
  const bar = document.querySelector("[data-bar]");
  if (!bar) return;
  const offers = caseBoxes().filter((box) => box.checked).map((box) => JSON.parse(box.dataset.offers));
  const isCommon = (action) => offers.every((offer) => Object.hasOwn(offer, action));

  const all = document.querySelector("[data-all]");
  all.removeAttribute("name"); // the rows send their own values
  all.checked = offers.length === caseBoxes().length;
  all.indeterminate = offers.length > 0 && !all.checked;

  for (const button of bar.querySelectorAll("[data-offer]")) {
    button.hidden = !isCommon(button.value);
    const title = [...new Set(offers.map((offer) => offer[button.value]))].join(" / "); // titles differ between procedures
    if (title) button.textContent = `${title} (${offers.length})`;
  }
  const assign = bar.querySelector("[data-assign]");
  if (assign) {
    const select = assign.querySelector("select");
    for (const option of select.options) option.disabled = !isCommon(`assign:${option.value}`);
    const first = select.querySelector("option:enabled");
    assign.hidden = !first;
    if (first && select.selectedOptions[0].disabled) first.selected = true;
  }
  const shown = [...bar.querySelectorAll("[name=do]")].filter((button) => !button.closest("[hidden]"));
  shown.forEach((button, i) => button.classList.toggle("quiet", i > 0));
  bar.querySelector("[data-count]").textContent = offers.length;
  bar.querySelector("[data-none]").hidden = shown.length > 0;
  bar.querySelector("[data-continue]").hidden = true;
  bar.querySelector("[data-clear]").hidden = false;
};
addEventListener("click", (e) => {
  if (e.target.matches("[data-all], [data-clear]")) {
    for (const box of caseBoxes()) box.checked = !!e.target.checked;
    document.querySelector("[data-all]").focus({ preventScroll: true });
  }
  if (e.target.matches("[data-all], [data-clear], [data-offers]")) updateBar();
});
addEventListener("pageshow", () => caseBoxes().some((box) => box.checked) && updateBar());

// Refresh the work list and the counter's inbox automatically. Without the script, the user reloads the page. The list
// is not refreshed while a form is open in it, a case is selected, or the user may be about to press one of its buttons.
const desk = document.querySelector("[data-since]");
if (desk) {
  let activeAt = 0, hasTyped = false;
  document.querySelector("main.counter")?.addEventListener("input", () => (hasTyped = true));
  for (const type of ["pointermove", "pointerdown", "keydown"]) desk.addEventListener(type, () => (activeAt = Date.now()));
  desk.addEventListener("input", (e) => e.target.toggleAttribute("data-typed", e.target.value !== e.target.defaultValue));
  const hasForm = () => desk.querySelector("form.do, .row-pick :checked");
  const currentAddress = () => {
    const home = desk.querySelector(".tabs [aria-current]") ?? document.querySelector(".top nav [aria-current]");
    return desk.dataset.address ?? (hasForm() || location.pathname !== home.pathname ? home.href : location.href);
  };
  // update fetches the list and replaces the parts that have changed. If the user has clicked a pagination link, the
  // "turned" parameter is the part that contains the link. That part is replaced even while the user is busy.
  const update = async (turned) => {
    const address = currentAddress();
    const response = await fetch(address, { headers: { "Motcua-Unattended": desk.dataset.since } }).catch(() => {});
    if (response?.redirected && !hasForm() && !hasTyped) return location.assign(address); // the session has ended
    const page = new DOMParser().parseFromString(response?.ok ? await response.text().catch(() => "") : "", "text/html");
    const now = page.querySelector("[data-since]");
    if (!now || address !== currentAddress()) return;
    document.title = page.title;
    const isBusy = hasForm() || Date.now() - activeAt < 3000 || !getSelection().isCollapsed;
    if (isBusy && !turned) return;

    const parts = (list) => [...list.querySelectorAll(":scope > :not(.notice)")], old = parts(desk), fresh = parts(now);
    const focused = document.activeElement, place = focused.closest("[id][tabindex]")?.id;
    fresh.forEach((part, i) => {
      if (!old[i]) return desk.append(part);
      // Move each field that the user is editing into its new row. If that row is gone, keep the old part unchanged.
      const fields = [...old[i].querySelectorAll(".row-action :is([data-typed], input:focus)")];
      const twinOf = (field) => part.querySelector(`[id="${field.closest("li").id}"] [name="${field.name}"]`);
      if (old[i].isEqualNode(part) || (old[i] !== turned && !fields.every(twinOf))) return;
      fields.forEach((field) => twinOf(field)?.replaceWith(field));
      old[i].replaceWith(part);
    });
    old.slice(fresh.length).forEach((part) => part.remove());
    if (focused === document.activeElement) return;
    (focused.isConnected ? focused : document.getElementById(place))?.focus({ preventScroll: true });
  };
  setInterval(update, 20000);
  document.addEventListener("visibilitychange", () => document.hidden || update());

  // Paginate the inbox without loading a new page, so that a half-filled form is kept. Without the script, these are plain links.
  desk.addEventListener("click", (e) => {
    if (!e.target.matches(".queue [rel]") || e.ctrlKey || e.metaKey || e.shiftKey) return;
    e.preventDefault();
    desk.dataset.address = e.target.href;
    update(e.target.closest("[id]"));
  });
}

// Edits to a procedure file exist only in the page until its form is submitted, so warn
// before the user leaves in any other way.
const draft = document.querySelector("[data-check]"), file = draft?.querySelector(".sheet textarea");
let dirty = false, submitting = false;
const noteSubmit = (form) => (submitting = form === draft);
addEventListener("beforeunload", (e) => {
  if (dirty && !submitting) e.preventDefault();
  submitting = false; // a download leaves the page where it is
});
document.querySelector("[data-send]")?.addEventListener("change", (e) => {
  noteSubmit(e.target.form); // form.submit() fires no submit event
  e.target.form.submit();
});

// refresh fetches a page and copies its [data-follows] parts into this one.
let pending;
const refresh = async (address, request) => {
  pending?.abort();
  pending = new AbortController();
  const response = await fetch(address, { ...request, signal: pending.signal }).catch(() => {});
  if (!response?.ok || response.redirected) return;
  const page = new DOMParser().parseFromString(await response.text().catch(() => ""), "text/html");
  for (const part of document.querySelectorAll("[data-follows]")) {
    const now = page.getElementById(part.id);
    const keep = !now || part.id === "road" && !now.children.length; // keep the last valid diagram
    if (!keep && now.innerHTML !== part.innerHTML) part.replaceChildren(...now.childNodes);
  }
  return page;
};

// After a search at the counter, select the query, so that typing replaces it.
document.querySelector(".counter-search [autofocus]")?.select();

// Update the due date and the fee at the counter whenever the form changes. Without the script, a button updates them.
const opening = document.querySelector("form.opening");
opening?.addEventListener("change", async () => {
  const body = new URLSearchParams([...new FormData(opening)].filter(([, value]) => !(value instanceof File)));
  body.set("reload", "1");
  const updated = refresh(opening.action, { method: "POST", body }), request = pending;
  if (!(await updated) && request === pending) opening.querySelectorAll("#due, #computed").forEach((part) => part.replaceChildren()); // they may be wrong now
  // Show a computed number in its own input too, which would otherwise look as if it had to be filled in.
  for (const input of opening.querySelectorAll("[name^='number.']")) {
    input.placeholder = opening.querySelector(`[data-input="${input.name}"] b`)?.textContent ?? "";
  }
});

// One click ticks all the required documents. Without the script, the clerk ticks them one by one.
const tickAll = opening?.querySelector("[data-tick]");
if (tickAll) {
  const boxes = opening.querySelectorAll('[data-required] [name^="paper."]');
  tickAll.hidden = boxes.length < 2;
  tickAll.addEventListener("click", () => boxes.forEach((box) => box.checked || box.click()));
}

// If the form says who has signed, it also ends the case, so its button no longer promises a receipt.
const receive = opening?.querySelector("[data-signed]");
if (receive) {
  const signer = opening.querySelector(".signature input"), usual = receive.textContent;
  const label = () => (receive.textContent = signer.value.trim() ? receive.dataset.signed : usual);
  for (const event of ["input", "change"]) opening.addEventListener(event, label);
  label();
}

// Keep the clerk's answers when they switch to another procedure, even through a search or the list of procedures.
// Without the script, the new form is empty. Documents are not kept, because each procedure asks for different ones.
// The answers are personal data, so the next page always deletes them from the session storage.
const counter = document.querySelector("main.counter");
const answersKey = `motcua ${document.querySelector("[data-home]")?.dataset.home} answers`; // person.js deletes such keys
const takeAnswers = () => {
  const stored = sessionStorage[answersKey];
  delete sessionStorage[answersKey];
  return JSON.parse(stored ?? "{}");
};
if (location.protocol.startsWith("http")) { // a page that was saved as a file may have no storage
  const answers = takeAnswers();
  const inputs = [...(opening?.querySelectorAll(".card-foot.answers :is([type=text], [type=date], [type=radio], textarea)") ?? [])];
  const keyOf = (input) => (input.name === opening.dataset.applicant ? "applicant" : input.name); // each procedure names this field differently

  const answered = inputs.filter((input) => answers[keyOf(input)]);
  for (const input of answered) {
    if (input.type !== "radio") input.value = answers[keyOf(input)];
    else if (input.value === answers[keyOf(input)]) input.checked = true;
  }
  if (answered.length > 0) opening.dispatchEvent(new Event("change"));

  const passOn = () => {
    for (const input of inputs) if (input.type !== "radio" || input.checked) answers[keyOf(input)] = input.value;
    sessionStorage[answersKey] = JSON.stringify(answers);
  };
  counter?.addEventListener("click", (e) => e.target.closest("[data-switch]") && passOn());
  counter?.querySelector(".counter-search")?.addEventListener("submit", passOn);

  // Copy a fee that was typed in a row into the full form of the same case.
  const fee = "[name='number.fee_paid']", fullFee = document.querySelector(`form.do ${fee}`);
  if (fullFee) fullFee.value = answers[fullFee.form.action] || fullFee.value;
  addEventListener("click", (e) => {
    const typed = e.target.closest(".row-action a")?.closest("li").querySelector(fee);
    if (typed) sessionStorage[answersKey] = JSON.stringify({ [typed.form.action]: typed.value });
  });
}

// Protect what the clerk has typed elsewhere at the counter. While there is such input, the buttons in the inbox and in
// the notice submit in the background, and the links warn before leaving. Without the script, both load a new page.
const endangersInput = (control) => {
  const source = control?.closest(".queue li, .notice");
  if (!source) return false;
  const fields = counter.querySelectorAll(".columns input:not([type=hidden], [type=radio]), :is(.answers, .do) textarea");
  return [...fields].some((field) => !source.contains(field) && (field.type === "checkbox" ? field.checked : field.value));
};
if (counter) addEventListener("click", (e) => (dirty = endangersInput(e.target.closest("a[href^='/']"))));
counter?.addEventListener("submit", async (e) => {
  const form = e.target;
  if (!endangersInput(form)) return;
  e.preventDefault();
  const body = new URLSearchParams(new FormData(form));
  const html = await fetch(form.action, { method: "POST", body }).then((response) => response.text()).catch(() => "");
  const page = new DOMParser().parseFromString(html, "text/html"), notice = page.querySelector(".counter > .notice");
  if (!notice) { // submit again to show the error on a full page; that is safe, because commands are idempotent
    dirty = true;
    setTimeout(() => enable(form, true));
    return form.submit();
  }

  const inbox = page.querySelector(".queue");
  for (const typed of desk.querySelectorAll("[data-typed]")) {
    page.getElementById(typed.closest("li").id)?.querySelector(".fee")?.replaceWith(typed);
  }
  desk.replaceChildren(...inbox.childNodes);
  counter.querySelector(":scope > .notice")?.remove();
  counter.prepend(notice);
  notice.tabIndex = -1;
  notice.focus();
});

// Show the names of the chosen files in the link that attaches them. Without the script, the browser's own control does.
for (const label of document.querySelectorAll(".attach")) {
  const words = label.querySelector("span"), prompt = words.textContent;
  label.classList.add("scripted");
  label.addEventListener("change", (e) => (words.textContent = [...e.target.files].map((f) => f.name).join(", ") || prompt));
}

// Choosing a file for a returned document also says that it was corrected. Without the script, the user says so.
for (const input of document.querySelectorAll(".returned [type=file]")) {
  input.addEventListener("change", () => input.files.length && input.parentElement.querySelector("[value=file]").click());
}

// Changing a correction outdates its preview, so its button no longer records it, and must not say that it does.
for (const button of document.querySelectorAll("button[data-preview]")) {
  button.form.addEventListener("input", (e) => {
    if (e.target.name === "value.reason" || e.target.type === "file") return;
    button.form.elements.previewed.value = "";
    button.textContent = button.dataset.preview;
  });
}

// Lint while the user types, and move the cursor to a diagnostic when it is clicked. Without the script, a
// button runs the linter, and the line numbers show the place.
let lintTimer;
draft?.addEventListener("input", (e) => {
  if (e.target.form !== draft) return;
  e.target.ariaInvalid = null;
  dirty = true;
  clearTimeout(lintTimer);
  lintTimer = setTimeout(async () => {
    const page = await refresh(draft.dataset.check, { method: "POST", body: new FormData(draft) });
    if (page && file) file.rows = page.querySelector(".sheet textarea").rows;
  }, 400);
});
document.querySelector("#diagnostics")?.addEventListener("click", (e) => {
  const [line, column] = e.target.dataset.at?.split(" ") ?? [];
  if (!line) return;
  e.preventDefault(); // the default jump would move the focus
  location.hash = `L${line}`;
  const at = file.value.split("\n").slice(0, line - 1).join("\n").length + (line > 1) + (column - 1);
  file.focus({ preventScroll: true });
  file.setSelectionRange(at, at + file.value.slice(at).match(/^[^\s:]*/)[0].length);
});

// Disable the buttons of a submitted form, so that it is sent only once. Leave them enabled if the response will not
// replace the page: it opens in another tab, or it is a download. A download button has the attribute data-stays.
const enable = (form, enabled) => [...form.elements].forEach((e) => e.matches("button") && (e.disabled = !enabled));
addEventListener("submit", (e) => {
  noteSubmit(e.target);
  if (e.target.getAttribute("target") === "_blank") return;
  const stays = e.submitter?.hasAttribute("data-stays");
  setTimeout(() => (stays ? (dirty = false) : enable(e.target, false))); // a download has saved the edits
});
addEventListener("pageshow", () => document.querySelectorAll("form").forEach((f) => enable(f, true)));

// An open menu closes on a click elsewhere, and on Escape.
document.addEventListener("click", (e) => {
  for (const menu of document.querySelectorAll(".menu[open]")) menu.open = menu.contains(e.target);
});
document.addEventListener("keydown", (e) => {
  const menu = document.querySelector(".menu[open]");
  if (e.key !== "Escape" || !menu) return;
  menu.open = false;
  menu.querySelector("summary").focus();
});

// Filter a long list of districts by name, ignoring accents. Without the script, the user searches with the browser.
for (const picker of document.querySelectorAll(".district-picker")) {
  const fold = (text) => text.toLowerCase().normalize("NFD").replace(/\p{M}/gu, "").replaceAll("\u0111", "d").trim();
  const search = picker.querySelector("[type=search]"), labels = [...picker.querySelectorAll("label")];
  const refresh = () => {
    const names = search.value.split(/[,;]/).map(fold).filter(Boolean);
    for (const label of labels) label.hidden = names.length > 0 && !names.some((name) => fold(label.textContent).includes(name));
    picker.querySelector("output").value = `${picker.querySelectorAll(":checked").length}/${labels.length}`;
  };
  for (const button of picker.querySelectorAll("button")) {
    button.addEventListener("click", () => {
      for (const label of labels) if (!label.hidden) label.control.checked = button.value === "all";
      refresh();
    });
  }
  search.addEventListener("keydown", (e) => e.key === "Enter" && e.preventDefault());
  picker.addEventListener("input", refresh);
  search.parentElement.hidden = false;
  refresh();
}
