// The ranking on a ballot: press a name to place it, and press the arrows or drag it to move it. The arrows are
// ordinary buttons, so a keyboard, a switch or a screen reader needs nothing else. The texts that are read out are in
// the page.
const order = document.querySelector(".order"), rest = document.querySelector(".rest");
const liveRegion = document.querySelector("#told"), form = order.closest("form");
const arrows = document.querySelector("#arrows").content;   // a template, because a ranking can be empty at first
const originalRows = [...rest.children];

// Buttons are disabled until now, since presses without a handler would be lost.
for (const row of originalRows) row.firstElementChild.disabled = false;

const nameOf = (row) => row.querySelector("b").textContent;
const format = (text, row) =>
  text.replace("{place}", [...order.children].indexOf(row) + 1).replace("{all}", order.children.length).replace("{name}", () => nameOf(row));

function announce(row) {
  liveRegion.textContent = format(row.parentElement === order ? order.dataset.placed : order.dataset.out, row);
  form.dispatchEvent(new Event("ordered"));
}

function place(row) {
  const label = row.querySelector("button > span");
  const move = Object.assign(document.createElement("span"), { className: "move" });
  move.append(arrows.cloneNode(true));
  const [up, down] = move.children;
  up.ariaLabel = format(order.dataset.up, row);
  down.ariaLabel = format(order.dataset.down, row);
  const grip = Object.assign(document.createElement("span"), { className: "grip", ariaHidden: "true" });
  row.replaceChildren(grip, label, move);
  order.append(row);
}

function takeOut(row) {
  const button = Object.assign(document.createElement("button"), { type: "button" });
  button.append(row.querySelector(".grip + span"));
  row.replaceChildren(button);
  const after = [...rest.children].find((other) => originalRows.indexOf(other) > originalRows.indexOf(row));
  rest.insertBefore(row, after ?? null);
  button.focus();
}

// If the member has voted before, show that ranking.
for (const chosen of order.dataset.chosen.split(" ").filter(Boolean)) place(originalRows.find((row) => row.dataset.place === chosen));

form.addEventListener("reset", () => [...order.children].forEach(takeOut));

rest.addEventListener("click", (event) => {
  const row = event.target.closest("li");
  if (!row) return;
  const next = row.nextElementSibling ?? row.previousElementSibling;
  place(row);
  announce(row);
  (next?.firstElementChild ?? form.querySelector(".send .do")).focus({ preventScroll: true });   // so that the next press places the next one
});

order.addEventListener("click", (event) => {
  const pressed = event.target.closest("button"), row = event.target.closest("li");
  if (!pressed) return;
  if (pressed.dataset.by === "-1") row.previousElementSibling?.before(row);
  else if (row.nextElementSibling) row.nextElementSibling.after(row);
  else takeOut(row);                                          // moving down from the last place removes it
  if (row.parentElement === order) (row.previousElementSibling ? pressed : pressed.parentElement.lastElementChild).focus();   // the first row has no button to move up
  announce(row);
});

order.addEventListener("pointerdown", (event) => {
  if (!event.target.closest(".grip") || event.button) return;
  const row = event.target.closest("li"), stop = new AbortController(), options = { signal: stop.signal };
  const drag = ({ clientY }) => {
    const over = [...order.children].find((other) => clientY < other.getBoundingClientRect().bottom) ?? order.lastElementChild;
    if (over === row) return;
    if (over.compareDocumentPosition(row) & Node.DOCUMENT_POSITION_FOLLOWING) over.before(row);
    else over.after(row);
  };
  const drop = () => {
    stop.abort();
    row.classList.remove("held");
    announce(row);
  };
  row.classList.add("held");
  event.preventDefault();
  document.addEventListener("pointermove", drag, options);      // the row moves, so listen on the page
  document.addEventListener("pointerup", drop, options);
  document.addEventListener("pointercancel", drop, options);
});
