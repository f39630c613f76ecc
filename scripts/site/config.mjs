// The settings of VitePress. `scripts/site/__init__.py` copies this file next to the pages, and writes sidebar.json.
import { fileURLToPath } from "node:url";
import sidebar from "./sidebar.json" with { type: "json" };
import { INDEX_OPTIONS } from "./search.mjs";

/** Make VitePress read the pages as a code forge does, instead of as templates of Vue. */
function readAsPlainMarkdown(markdown) {
  markdown.disable("emoji"); // It would replace the middle of did:key:z6Mk with a picture of a key.
  const { rules } = markdown.renderer;
  rules.html_block = rules.html_inline = (tokens, index) => {
    const html = tokens[index].content;
    return html.startsWith("<img ") ? html.replaceAll('src="', 'src="./') : markdown.utils.escapeHtml(html);
  };
  for (const name of ["text", "code_inline"]) {
    const render = rules[name];
    rules[name] = (...args) => render(...args).replaceAll("{{", "&#123;&#123;");
  }
  const renderCode = rules.code_inline;
  // On a phone, a route would otherwise break in the middle of a word.
  rules.code_inline = (...args) => renderCode(...args).replace(/\/v1\/[^<]+/, (path) => path.replaceAll("/", "<wbr>/"));
  const renderLink = rules.link_open;
  rules.link_open = (tokens, index, ...rest) => {
    // VitePress would look for a page behind a link to a file such as board.blt.
    if (!/^(\w+:|#)|\.md(#|$)/.test(tokens[index].attrGet("href"))) tokens[index].attrSet("download", "");
    return renderLink(tokens, index, ...rest);
  };
}

/** Gives the search box our ranking. Its own options could not use a library, since it gets functions as text. */
const RANKED_SEARCH = {
  name: "ranked-search",
  enforce: "pre",
  resolveId: (name, importer) =>
    name === "minisearch" && importer.includes("VPLocalSearchBox")
      ? fileURLToPath(new URL("search.mjs", import.meta.url))
      : null,
};

/** Wraps the long lines of example programs, except on phones, where too little of each line would fit. */
const WRAPPED_PROGRAMS = `@media (min-width: 640px) {
  :is(.language-python, .language-js) .line { display: inline-block; white-space: pre-wrap; padding-left: 16ch; text-indent: -16ch; }
}`;

/** Lets most tables fit a phone. */
const NARROW_TABLES = "@media (max-width: 639px) { main .vp-doc :is(th, td) { padding: 6px 5px; line-height: 1.4; } }";

export default {
  title: "Folkmoot",
  description: "Discuss and decide together, without a central server.",
  lang: "en",
  base: process.env.SITE_BASE ?? "/",
  head: [["link", { rel: "icon", href: "data:," }], ["style", {}, WRAPPED_PROGRAMS + NARROW_TABLES]],
  metaChunk: true, // Otherwise each page would contain the settings and the list of all pages.
  srcExclude: ["public/**"],
  markdown: {
    anchor: { slugify: (heading) => heading.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-") },
    attrs: { disable: true },
    config: readAsPlainMarkdown,
  },
  // The index of the search is one file, which is only loaded when someone searches.
  vite: { build: { chunkSizeWarningLimit: 4000 }, plugins: [RANKED_SEARCH] },
  themeConfig: {
    sidebar,
    outline: [2, 3],
    logoLink: `${process.env.SITE_BASE ?? "/"}docs/`,
    search: { provider: "local", options: { detailedView: true, miniSearch: { options: INDEX_OPTIONS } } },
  },
};
