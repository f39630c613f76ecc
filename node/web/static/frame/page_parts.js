// Load the scripts that only some pages need (node/web/static_files.py). They arrive before their forms work, so a press
// never waits for one.
export const acts = {};
let failures = 0;  // browsers remember an address that has failed

export async function importPart(name) {
  const partAddress = `./${name}.part.js${failures ? `#${failures}` : ""}`;
  try {
    return (await import(partAddress)).default;
  } catch (error) {
    failures += 1;
    throw error;
  }
}

// Return whether all parts of a page have arrived. If one has not, the other forms still work.
export async function loadParts(page) {
  const parts = await Promise.allSettled([...page.querySelectorAll("link[data-part]")].map(({ dataset }) => importPart(dataset.part)));
  Object.assign(acts, ...parts.map(({ value }) => value));
  const isComplete = parts.every(({ value }) => value);
  if (isComplete) document.getElementById("broken")?.remove();
  return isComplete;
}
