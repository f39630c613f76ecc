// Share a link in an existing chat: a phone opens its share sheet, and a computer copies the text.
export async function chat(_, { title, says, address: page, copied, copy, alone = "" }) {
  // A link to a member's page names this phone's latest epoch, so that other phones can compare theirs (vote_checks.js).
  const { path, seen = "" } = document.body.dataset, address = path && page.includes(path) && !page.includes("#") ? page + seen : page;
  const text = `${title}\n${says}`, result = (message) => ({ stay: true, told: `${message} ${alone}`.trim() });
  if (navigator.share) {
    const error = await navigator.share({ title, text, url: address }).then(() => null, (error) => error);
    if (!error || error.name === "AbortError") return result("");  // the user may have changed their mind
  }
  return navigator.clipboard.writeText(`${text}\n${address}`).then(
    () => result(copied),
    () => result(`${copy} ${text} ${address}`),
  );
}
