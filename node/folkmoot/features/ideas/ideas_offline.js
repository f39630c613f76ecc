// Adding and marking ideas without a connection (offline_rules.js). Ideas are identified by id, since others may add or
// replace ideas meanwhile.
import { operationText } from "./ids.js";

// Ideas have checkboxes. The page counts as untouched, so that it can be updated.
function showChecked(form, idea, answer) {
  for (const input of form.querySelectorAll(`[name="${idea}"]`)) {
    input.dataset.was ??= String(input.defaultChecked);
    input.checked = input.defaultChecked = input.value === answer;
  }
}

export const idea = { kind: "topic.idea", isText: true };

export const ideaMarks = {
  kind: "topic.mark",
  answers: { list: "marks", page: "ideas", merges: true },
  isForm: (dataset, on) => dataset.ask === on && dataset.act === "markIdeas",
  showAnswers(form, { marks }) {
    for (const [id, answer] of marks) showChecked(form, operationText(id), answer);
    return form;
  },
};

export const ideaLists = { group: "topic", sortedLists: ["marks", "from"] };
