// The plain text that programs put on the clipboard beside their HTML. It lacks formatting, but has the numbers of
// clauses and the whole text of cells, which their HTML may lack.
const MAX_LABEL = 30;  // characters, as in "Article XIV."
export const squeeze = (text) => text.replace(/\s/g, "");
export const toOneLine = (text) => text.trim().replace(/\s+/g, " ");

export class PlainText {
  constructor(text) {
    this.lines = text.split(/\r\n?|\n/).map((line) => ({ line: toOneLine(line), squeezed: squeeze(line) }));
    this.next = 0;
    this.squeezed = squeeze(text);
    // Spreadsheets put quotation marks around a cell that has several lines.
    const quoted = [...text.matchAll(/(?:^|\t)"((?:[^"]|"")*)"(?=\t|$)/gm)].map(([, cell]) => cell.replaceAll('""', '"'));
    this.cells = new Set([...text.split(/[\t\r\n]/), ...quoted].map(squeeze));
  }

  has(text) {
    return this.squeezed.includes(squeeze(text));
  }

  hasCell(text) {
    return this.cells.has(squeeze(text));
  }

  // Return a copy in which `takeLine` finds nothing.
  withoutLines() {
    return Object.assign(new PlainText(""), this, { lines: [] });
  }

  // Go on to the next line that consists of one of `wordings`, and return {line, wording, label}, or {} if there is none.
  // mayHaveLabel: whether the line may begin with a label, such as "2.1".
  takeLine(wordings, mayHaveLabel) {
    const endings = wordings.map(squeeze), room = mayHaveLabel ? MAX_LABEL : 0;
    for (let index = this.next; index < this.lines.length; index += 1) {
      const { line, squeezed } = this.lines[index];
      const found = endings.findIndex((ending) => ending && squeezed.length - ending.length <= room && squeezed.endsWith(ending));
      if (found < 0) continue;
      this.next = index + 1;
      const [label] = new RegExp(`^(?: ?\\S){${squeezed.length - endings[found].length}}`).exec(line);
      return { line, wording: toOneLine(wordings[found]), label };
    }
    return {};
  }

  // Return the lines that have a word which `text` lacks. Styles can change the case of letters.
  listMissing(text) {
    const known = squeeze(text).toUpperCase();
    return this.lines.map(({ line }) => line).filter((line) => line.toUpperCase().match(/[\p{L}\p{N}]{2,}/gu)?.some((word) => !known.includes(word)));
  }
}
