// Show people their 24 recovery words until they have them on paper. The node never sees them.
import { tellForgetful } from "../frame/storage_warning.js";
import { forget, kept } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { forgetWords } from "../keys/pin_lock.js";
import { isWord, list, numbersOf, wordsOf } from "../keys/recovery_words.js";
import { watch } from "../base/shared_computer.js";
import { showLoadWarning } from "../frame/page_loaded.js";

const [form, device, seed] = [document.getElementById("paper"), await kept("device"), await kept("words")];
const phrase = seed && (await wordsOf(seed).catch(showLoadWarning));  // the word list is a request of its own
if (!seed) location.replace("/");
if (device) watch(device, () => location.replace("/"));  // the next user of a shared computer must not find the words
if (phrase) {
  tellForgetful();
  const [words, numbers] = [phrase.split(" "), await numbersOf(seed)];
  list(document.getElementById("words"), words);
  list(document.getElementById("numbers"), numbers);
  // Ask for a random word. Otherwise, people who knew which one is asked for might only write down that one.
  const index = crypto.getRandomValues(new Uint32Array(1))[0] % words.length;
  const withNumber = (text) => text.replace("{number}", index + 1);
  form.elements.word.labels[0].textContent = withNumber(form.dataset.asks);
  const printButton = document.getElementById("print");
  printButton.addEventListener("click", () => print());
  printButton.disabled = false;
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (!isWord(new FormData(form).get("word"), words[index], numbers[index])) {
      form.querySelector("[role=status]").textContent = withNumber(form.dataset.wrong);
      return;
    }
    await forgetWords(device);
    // Someone else may have joined in another tab since.
    if (hex((await kept("words")) ?? []) === hex(seed)) await forget("words");
    location.replace("/");
  });
  form.querySelector(".do").disabled = false;
}
