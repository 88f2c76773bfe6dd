// Keep one person's pages and input from the next person at this browser. A page says to whom it is shown (data-person,
// empty for nobody) and where its site starts (data-home). Forms have autocomplete off, so the browser itself keeps no
// input. This script keeps it instead, in the tab's session storage, until a page is shown to anybody else. Without the
// script, Back shows an empty form.
(() => {
  const marks = document.querySelector("[data-person]")?.dataset;
  if (!marks || !location.protocol.startsWith("http")) return;
  const { person, home } = marks, site = `motcua ${home} `, main = document.querySelector("main");
  const isTraversal = performance.getEntriesByType("navigation")[0]?.type === "back_forward";

  // Storage can be disabled or full. The page then works without it.
  const storage = (use) => {
    try {
      return use(sessionStorage);
    } catch {}
  };
  const forget = () => storage((s) => Object.keys(s).forEach((key) => key.startsWith(site) && s.removeItem(key)));
  const isCurrent = () => storage((s) => s[site]) === person;
  let isLeaving = false;
  const reload = () => {
    isLeaving = true;
    document.body.remove();
    location.reload();
  };
  const leave = (address = home) => {
    history.replaceState(null, "", address); // location.replace would keep the state if the address were the same
    reload();
  };

  if (!isCurrent()) forget();
  storage((s) => (s[site] = person));

  // The address of somebody else's history entry can name a case, a procedure or a search, so replace the entry. Back
  // after a sign-out leads to the sign-in page instead, which must not take the next person to that address either.
  if (history.state?.person && history.state.person !== person) return leave();
  if (isTraversal && "forgetsNext" in marks) return leave(location.pathname);

  // Marking an entry also turns a POST into a GET, so that the browser drops the posted values. A page that can be shown
  // again only by posting them (data-resend) stays unmarked, and the server refuses its form from anybody else.
  const entry = history.state?.entry ?? String(Math.random());
  if (!("resend" in marks)) history.replaceState({ person, entry }, "", location.href);

  // A field with its own autocomplete attribute, such as a password or a receipt's code, is never kept.
  const fields = () => [...document.querySelectorAll("input:not([type=hidden], [type=file]), textarea, select")]
    .filter((field) => field.form && field.name && !field.hasAttribute("autocomplete"));
  const isBox = (field) => field.type === "checkbox" || field.type === "radio";
  const valueOf = (field) => (isBox(field) ? field.checked : field.value);
  const byKey = () => {
    const found = new Map();
    for (const field of fields()) {
      let key = [field.form.getAttribute("action"), field.form.elements.do?.value, field.name, isBox(field) && field.value].join();
      while (found.has(key)) key += "+"; // the rows of a table repeat their names
      found.set(key, field);
    }
    return found;
  };

  // The response to a POST (data-posted) cannot be loaded again, so keep its content too.
  const kept = JSON.parse(storage((s) => s[site + entry]) ?? "{}");
  const page = main?.hasAttribute("data-posted") ? { title: document.title, html: main.innerHTML } : kept.page;
  if (kept.page) [document.title, main.innerHTML] = [page.title, page.html];
  const served = new Map(fields().map((field) => [field, valueOf(field)]));
  for (const [key, field] of isTraversal && kept.typed ? byKey() : []) {
    if (!Object.hasOwn(kept.typed, key)) continue;
    field[isBox(field) ? "checked" : "value"] = kept.typed[key];
    setTimeout(() => field.form.dispatchEvent(new Event("change"))); // once the page's own script listens
  }

  const keep = () => {
    if (!person || isLeaving || !isCurrent() || "resend" in marks) return;
    const changed = [...byKey()].filter(([, field]) => served.has(field) && served.get(field) !== valueOf(field));
    const typed = Object.fromEntries(changed.map(([key, field]) => [key, valueOf(field)]));
    storage((s) => (page || changed.length > 0 ? (s[site + entry] = JSON.stringify({ page, typed })) : s.removeItem(site + entry)));
  };
  addEventListener("pagehide", keep);
  document.addEventListener("visibilitychange", keep); // a phone may discard a hidden page without any further event

  // The back/forward cache shows a page without asking the server. Trust it only briefly, because sessions expire.
  const trustedFor = 3 * 60 * 1000;
  let hiddenAt;
  addEventListener("pagehide", () => (hiddenAt = Date.now()));
  addEventListener("pageshow", (e) => {
    if (e.persisted && (!isCurrent() || Date.now() - hiddenAt > trustedFor)) reload();
  });

  // Close this person's other tabs after a sign-out, or when somebody else signs in. An expired session closes none,
  // because the same person may sign in again and go on typing.
  const tabs = window.BroadcastChannel && new BroadcastChannel(site);
  if (person) tabs?.postMessage(person);
  tabs?.addEventListener("message", (e) => {
    if (!person || e.data === person) return;
    forget();
    leave();
  });
  addEventListener("submit", (e) => {
    if (!e.target.getAttribute("action")?.endsWith("/sign-out")) return;
    addEventListener("pagehide", () => { // not earlier, because the other tabs would still be signed in
      forget();
      tabs?.postMessage("");
    });
  });
})();
