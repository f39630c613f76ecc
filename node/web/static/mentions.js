// Offer members' names while someone types `@` in a comment (node/api/messages/mentions.py reads them).
const MAX_OFFERED = 6, TYPED = /(?:^|[^A-Za-z0-9_/@])[@＠]([^\n@＠]{0,60})$/;
const fold = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
const close = () => document.querySelector(".mentions")?.remove();

function offerNames(field) {
  close();
  const names = document.getElementById("mentions"), caret = field.selectionStart;
  const typed = TYPED.exec(field.value.slice(0, caret))?.[1];
  if (!names || typed === undefined || typed.startsWith(" ")) return;
  const box = names.content.firstElementChild.cloneNode(true);
  const fitting = [...box.children].filter(({ textContent }) => ` ${fold(textContent)}`.includes(` ${fold(typed)}`));
  if (!fitting.length) return;
  box.replaceChildren(...fitting.slice(0, MAX_OFFERED));
  for (const button of box.children) {
    button.onclick = () => {
      field.setRangeText(`${button.textContent} `, caret - typed.length, caret, "end");
      field.focus();
      field.dispatchEvent(new Event("input", { bubbles: true }));
      close();
    };
  }
  box.onmousedown = (event) => event.preventDefault();  // a phone's keyboard stays open
  box.addEventListener("keydown", ({ key }) => key === "Escape" && field.focus());
  (field.closest(".field") ?? field.form.querySelector(".over") ?? field).after(box);
}

addEventListener("input", ({ target }) => target === document.activeElement && target.matches("[data-act=comment] textarea, [data-mentions]") && offerNames(target));
addEventListener("keydown", ({ key }) => key === "Escape" && close());
addEventListener("submit", close);
