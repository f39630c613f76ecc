// What works without a connection. Each export is a rule; those of the features' scripts `NAME_offline.js` are added when
// this file is served (node/folkmoot/web/static_files.py).
//
// A rule with `page` names a page that phones fetch in advance (worker.js), once a day or every `hours` hours.
//
// A rule with `group` names the `sortedLists` of that group's operations, which have to be sorted by id again when one
// is signed again after a restore (repeated_operations.js).
//
// A rule with `kind` lets operations of that kind be queued (outbox.js). They must not depend on the council's current
// state, and must stay valid.
// isText: after an hour, its author has to confirm it.
// isToggle: a second press undoes the first.
// areOpposite(earlier, later): limits `isToggle` to such bodies. Any other second press replaces the first.
// replaces: it replaces a queued one on the same subject.
// answers: it answers a question, and only the last answer counts. `list` is the body's field with the answers, as
//   pairs, and `page` the part of the address that leads to the question. With `merges`, queued answers for other
//   options are always kept.
// isForm(dataset, on, item): whether a form is the one in which it was made; not needed for texts.
// showAnswers(form, body): shows it as if it had been sent, and returns the element after which to say that it waits.
// showTick(form, body): the same for one of many ticks. It returns their list, which gets one note for all.
const isComposer = (dataset, on) => dataset.act === "comment" && (dataset.on === on || document.getElementById(on));
function isFormOfComment(dataset, on, { text }) {
  if (text?.act === "refuse") return dataset.act === "refuse" && dataset.on === on;
  // The first comment on a subject above has no anchor yet.
  return on ? isComposer(dataset, on) : dataset.act === "comment" && text.path === location.pathname;
}
export const comment = { kind: "comment.write", isText: true, isForm: isFormOfComment };
export const suggestion = { kind: "proposal.suggest", isText: true, isForm: (dataset, on, { text }) => (text && dataset.act === text.act && dataset.on === on) || isComposer(dataset, on) };
export const pass = { kind: "talk.pass", isText: true, isForm: (dataset, on, item) => isFormOfComment(dataset, null, item) };
export const edit = { kind: "talk.edit", isText: true };
export const like = { kind: "talk.like", isToggle: true, isForm: (dataset, on) => dataset.act === "like" && dataset.on === on };

export const decidedPage = { page: "decided" };
export const membersPage = { page: "us" };
export const toolsPage = { page: "us?show=tools" };  // it leads to the shopping list
export const copiesPage = { page: "us?show=server" };  // it saves the copy as a file
export const proposalsPage = { page: "proposals" };
export const newPage = { page: "begin" };  // its form stores drafts
