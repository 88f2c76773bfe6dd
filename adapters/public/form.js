// A browser can return to the response to a POST only by sending the form again, because the pages must not be cached.
// So turn the history entry of such a page into a GET, and restore the page from that entry after Back or a reload.
// Without this script, the browser asks whether to send the form again. That is harmless, because sending is idempotent.
const main = document.querySelector("main");
if (main.hasAttribute("data-posted")) {
  history.replaceState({ title: document.title, main: main.innerHTML }, "", location.href);
} else if (history.state) {
  document.title = history.state.title;
  main.innerHTML = history.state.main;
}
