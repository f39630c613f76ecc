// @ts-check
// Read the lines and lists that people type or paste.

/** @type {(text: string) => string} */
export const oneLine = (text) => text.trim().replace(/\s+/g, " ");

// Return the lines that are not blank. They keep the tabs between cells that were pasted from a spreadsheet.
/** @type {(text: string) => string[]} */
export const splitRows = (text) => text.split(/[\r\n\u2028]/).filter(oneLine);

// Return the entries of a list with one on each line. Only white space is changed, so that people sign what they see.
/** @type {(text: string) => string[]} */
export const splitList = (text) => splitRows(text).map(oneLine);
