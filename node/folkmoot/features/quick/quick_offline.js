// Answering quick questions without a connection (offline_rules.js). An option is identified by its position.
import { setPressed } from "./pressed_buttons.js";

// Show a queued answer as if it had been sent.
function showPressed({ dataset: { ask } }, place, answer) {
  const buttons = [...document.querySelectorAll(`form[data-ask="${ask}"] [aria-pressed]`)];
  const matching = buttons.filter(({ form }) => form.dataset.places === String(place));
  const selected = matching.length > 1 ? matching.find(({ form }) => form.dataset.says === answer) : answer === "yes" && matching[0];
  for (const button of matching[0]?.closest(".picks.one") ? buttons : matching) setPressed(button, button === selected);
}

export const quickAnswer = {
  kind: "quick.say",
  answers: { list: "says", page: "quick" },
  isForm: (dataset, on, { body }) => dataset.ask === on && dataset.places.split(" ").includes(String(body.says[0][0])),
  showAnswers(form, { says }) {
    for (const [place, answer] of says) showPressed(form, place, answer);
    return form.closest(".picks") ?? form;
  },
};
