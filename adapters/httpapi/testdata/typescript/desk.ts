// A page that uses an officer's own token. It draws their inbox from one request. Opening a case offers its next move.
import { asRead, connect, must } from "./api";

const form = document.forms[0], list = document.querySelector("ul")!, output = document.querySelector("output")!;
const api = () => connect(form.token.value);

form.onsubmit = async (event) => {
  event.preventDefault();
  const { cases } = await must(api().GET("/mine", { params: { query: { applicants: true, data: true } } }));
  list.replaceChildren();
  for (const c of cases) {
    const row = document.createElement("li");
    const due = c.earliest_due ? new Date(c.earliest_due).toLocaleString("en-GB", { timeZone: c.zone }) : "none";
    row.append(
      `${c.application.key}: ${c.subject}, ${c.data?.site}, for ${c.applicant ?? "an applicant"}. `,
      `Loops: ${c.loops}${c.looping ? " (in a loop)" : ""}. Next deadline: ${due}. `,
      button("Open", () => offerMove(c.id, row)),
    );
    list.append(row);
  }
};

async function offerMove(id: string, row: HTMLElement) {
  const c = await must(api().GET("/cases/{case}", { params: { path: { case: id } } }));
  const transition = c.next.find((o) => o.possible);
  if (!transition) return;
  const move = button(transition.title, async () => {
    const { data, error } = await api().POST("/cases/{case}/commands", { params: asRead(c), body: { event: transition.event } });
    output.value = data ? `${data.application.key} is now with ${data.assignee?.unit_title}` : error.detail;
  });
  move.name = transition.event;
  row.querySelector("button")!.replaceWith(move);
}

function button(textContent: string, onclick: () => void) {
  return Object.assign(document.createElement("button"), { textContent, onclick });
}
