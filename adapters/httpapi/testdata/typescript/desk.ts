// A page that uses an officer's own token. It lists their cases, each with a button for its first possible move.
import { asRead, connect, must } from "./api";

const form = document.forms[0], list = document.querySelector("ul")!, output = document.querySelector("output")!;

form.onsubmit = async (event) => {
  event.preventDefault();
  const api = connect(form.token.value);
  list.replaceChildren();
  for (const { id } of (await must(api.GET("/mine"))).cases) {
    const c = await must(api.GET("/cases/{case}", { params: { path: { case: id } } }));
    const transition = c.next.find((o) => o.possible), row = document.createElement("li"), button = document.createElement("button");
    if (!transition) continue;
    button.textContent = transition.title;
    button.onclick = async () => {
      const { data, error } = await api.POST("/cases/{case}/commands", { params: asRead(c), body: { event: transition.event } });
      output.value = data ? `${data.application.key} is now with ${data.assignee?.unit_title}` : error.detail;
    };
    row.append(`${c.application.key}: ${c.subject} `, button);
    list.append(row);
  }
};
