// Returns the accessibility violations that axe finds on a page, and the text styles that passed the contrast check.
// Styles in `seen` are not checked again.
async (seen) => {
  const runAxe = (rules, context = document) => axe.run(context, { resultTypes: ["violations"], ...rules });
  const { violations } = await runAxe({ rules: { "color-contrast": { enabled: false } } });

  // Contrast checks are the slowest. Contrast depends only on the styles of an element and its ancestors, so each
  // combination is checked once.
  const styles = new Map([[null, ""]]);
  const style = (element) => {
    if (!styles.has(element)) {
      const { color, backgroundColor, backgroundImage, opacity, fontSize, fontWeight, position } = getComputedStyle(element);
      const own = [color, backgroundColor, backgroundImage, opacity, fontSize, fontWeight, position];
      styles.set(element, `${own} ${style(element.parentElement)}`);
    }
    return styles.get(element);
  };
  const hasText = (element) => element.matches("input, select, textarea") || [...element.childNodes].some((child) => child instanceof Text && child.data.trim());
  const include = [...document.body.querySelectorAll("*")].filter((element) => element.checkVisibility() && hasText(element) && !seen.includes(style(element)));
  const readable = new Set();
  if (include.length) {
    const contrasts = await runAxe({ runOnly: ["color-contrast"], resultTypes: ["violations", "passes"], elementRef: true }, { include });
    violations.push(...contrasts.violations);
    for (const { element } of contrasts.passes.flatMap(({ nodes }) => nodes)) readable.add(style(element));
  }
  return [violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target).join(", ")}`), [...readable]];
}
