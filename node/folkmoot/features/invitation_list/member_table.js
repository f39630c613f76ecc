// Show a list of members as the hall read it, and let the reader choose the columns of the name and the rows to invite.

function create(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

const fill = (text, values) => text.replace(/\{(\w+)\}/g, (_, key) => values[key]);
const formatList = (items) => new Intl.ListFormat(document.documentElement.lang).format(items.map((item) => `\u2068${item}\u2069`));
const formatNumber = (number) => number.toLocaleString(document.documentElement.lang);

// Draw the tables in `section`, whose data attributes have the texts. Call `onChange` with the chosen names, now and
// after each change.
export function showTables(section, tables, onChange) {
  const views = tables.map((table) => createView(table, section.dataset, update));
  function update() {
    const counts = new Map();
    onChange(views.flatMap((view) => view.update(counts)));
  }
  section.lastElementChild.replaceChildren(...views.flatMap((view) => view.elements));
  section.hidden = false;
  update();
}

// Return the elements that show one table, and a function that updates them and returns the chosen names.
function createView({ title, headings, rows, columns: suggested, is_guess: isGuess }, texts, onChange) {
  let columns = suggested;  // in the order in which they were ticked
  const choices = new Map();  // a row -> whether the reader ticked it
  const labels = headings.map((heading, index) => heading || fill(texts.column, { number: formatNumber(index + 1) }));
  const createTick = (checked, onTick) => create("input", { type: "checkbox", checked, onchange: ({ target }) => (onTick(target.checked), onChange()) });
  const heads = labels.map((label, index) => {
    const tick = createTick(columns.includes(index), (isTicked) => (columns = isTicked ? [...columns, index] : columns.filter((other) => other !== index)));
    return create("th", { scope: "col" }, create("label", { className: "marks" }, tick, create("bdi", {}, label)));
  });
  const lines = rows.map((row) => {
    const tick = createTick(false, (isTicked) => choices.set(row, isTicked)), shown = create("bdi", {}), note = create("span", { className: "hint" });
    const cells = row.cells.map((cell) => create("td", {}, create("bdi", {}, cell)));
    const head = create("th", { scope: "row" }, create("label", { className: "marks" }, tick, create("span", {}, `${formatNumber(row.number)}\u2002`, shown, " ", note)));
    return { row, tick, shown, note, cells, element: create("tr", {}, head, ...cells) };
  });
  const summary = create("div", { ariaLive: "polite" });
  const table = create("table", {}, create("thead", {}, create("tr", {}, create("th", { scope: "col" }, texts.row), ...heads)), create("tbody", {}, ...lines.map(({ element }) => element)));

  // counts: how often each name has occurred so far, also in other tables. A name gets a number from its second time on.
  function update(counts) {
    const names = [], namesakes = new Set(), reasons = new Map();
    heads.forEach((head, index) => head.classList.toggle("chosen", columns.includes(index)));
    for (const { row, tick, shown, note, cells, element } of lines) {
      const name = columns.map((index) => row.parts[index]).filter(Boolean).join(" "), hasName = /\p{L}/u.test(name);
      const isWanted = choices.get(row) ?? !row.left_out;
      const reason = !isWanted ? row.left_out ?? "unticked" : hasName ? null : "nameless";
      Object.assign(tick, { checked: !reason, disabled: !hasName });
      shown.textContent = name;
      note.textContent = reason ? texts[reason] : "";
      element.classList.toggle("left-out", Boolean(reason));
      cells.forEach((cell, index) => cell.classList.toggle("chosen", columns.includes(index)));
      if (reason) {
        reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
        continue;
      }
      const count = (counts.get(name.toLowerCase()) ?? 0) + 1;
      counts.set(name.toLowerCase(), count);
      if (count > 1) namesakes.add(name);
      names.push(count > 1 ? `${name} (${count})` : name);
    }
    const sentences = [
      columns.length ? fill(texts.columns, { columns: formatList(columns.map((index) => labels[index])) }) : texts.noColumns,
      isGuess && columns === suggested && texts.guess,
      fill(texts.taken, { number: formatNumber(names.length), all: formatNumber(rows.length) }),
      ...[...reasons].map(([reason, number]) => fill(texts.leftOut, { number: formatNumber(number), reason: texts[reason] })),
      namesakes.size && fill(texts.namesakes, { names: formatList([...namesakes]) }),
    ];
    summary.replaceChildren(...sentences.filter(Boolean).map((sentence) => create("p", {}, sentence)));
    return names;
  }
  // The summary changes its height, so it comes last: no tick moves away under a thumb.
  const caption = title ? [create("h3", { dir: "auto" }, title)] : [];
  return { update, elements: [...caption, create("div", { className: "imported" }, table), summary] };
}
