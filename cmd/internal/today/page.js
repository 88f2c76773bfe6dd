// Copy button. Without it, one click selects the message.
for (const button of document.querySelectorAll("[data-copy]")) {
  button.hidden = false;
  button.addEventListener("click", () => {
    getSelection().selectAllChildren(document.getElementById(button.dataset.copy));
    document.execCommand("copy"); // the Clipboard API needs a secure origin
    button.textContent = button.dataset.done;
  });
}
