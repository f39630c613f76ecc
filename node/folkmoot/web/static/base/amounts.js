// Pledges: a member enters three amounts for each thing that is needed. They are parsed in the browser, because the
// hall must not learn anything about a secret vote.
const DIGITS = /^\d{1,9}$/;

// Replace Arabic and Persian digits with ASCII digits.
const toAsciiDigits = (text) => text.trim().replace(/[\u0660-\u0669\u06f0-\u06f9]/g, (digit) => digit.charCodeAt(0) & 15);

// Parse a whole amount that is written only in digits, as the terminal does (node/folkmoot/formats/parsing/whole_amounts.py).
// Return null for any other text, which could be ambiguous.
export const whole = (text) => (DIGITS.test(toAsciiDigits(text)) ? Number(toAsciiDigits(text)) : null);

// Return the error message for a field, as the page has it, or an empty string if the field can be sent.
function validate({ value, dataset: { unclear, less, steps, over } }, { worth, most }, previous) {
  const amount = whole(value);
  if (!value.trim()) return "";
  if (amount === null) return unclear;
  if (amount < previous) return less;
  if (amount % worth) return steps;
  return amount > most ? over : "";
}

// Return the amounts entered for each thing, and show errors beside the fields. An empty field repeats the amount
// before it.
export function readAmounts(form) {
  return [...form.querySelectorAll(".amounts")].map((box) => {
    const [worth, most] = [Number(box.dataset.worth), Number(box.dataset.largest)];
    let previous = 0;
    const amounts = [...box.querySelectorAll("input")].map((field) => {
      const message = validate(field, { worth, most }, previous), errorLine = field.labels[0].querySelector(".wrong");
      field.setCustomValidity(message);
      if (errorLine.textContent !== message) errorLine.textContent = message;
      previous = field.value.trim() ? whole(field.value) ?? previous : previous;
      return previous;
    });
    return { worth, amounts, given: Boolean(box.querySelector("input").value.trim()), name: box.dataset.name };
  });
}

// Return the grades of the vote: what each amount adds to the one before.
export const marks = (form) => readAmounts(form).flatMap(({ worth, amounts }) => amounts.map((amount, index) => (amount - (amounts[index - 1] ?? 0)) / worth));

export function inWords(form, template) {
  const things = readAmounts(form);
  if (!things.every(({ given }) => given) || form.querySelector(".amounts :invalid")) return "";
  return things.map(({ amounts, name }) => {
    const labels = [...new Set(amounts)].map((amount) => amount.toLocaleString(document.documentElement.lang));
    return (name && `${name}: `) + labels.reduce((previous, after) => template.replace(/{before}|{after}/g, (part) => (part === "{before}" ? previous : after)));
  }).join("; ");
}
