// Runs before every app. It replaces browser functions that do not work in the app's frame, or reports their use to the
// app's author.
{
  const addedLines = document.currentScript.textContent.split("\n").length - 1;  // lines that are not in the author's file
  const post = (message) => parent.postMessage(message, location.origin);  // the hall shows errors only to the author
  const reported = new Set();
  const report = (message) => reported.size < 50 && reported.size !== reported.add(String(message)).size && post({ wrong: String(message) });
  const folder = new URL(".", location.href).href, shorten = (url) => String(url).replace(folder, "").slice(0, 100);
  const define = (object, name, descriptor) => Object.defineProperty(object, name, { configurable: true, ...descriptor });

  // --- stored data, which is lost when the app is closed ---

  function createStorage() {
    const items = new Map();
    const methods = {
      getItem: (name) => items.get(String(name)) ?? null,
      setItem(name, value) {
        items.set(String(name), String(value));
        report("An app keeps nothing in the browser once it is closed: what has to last is said.");
      },
      removeItem: (name) => void items.delete(String(name)),
      clear: () => items.clear(),
      key: (index) => [...items.keys()][index] ?? null,
      get length() { return items.size; },
    };
    return new Proxy({}, {  // as in localStorage.cakes = 3
      get: (_, name) => methods[name] ?? items.get(name),
      set: (_, name, value) => (methods.setItem(name, value), true),
      has: (_, name) => name in methods || items.has(name),
      deleteProperty: (_, name) => (items.delete(name), true),
      ownKeys: () => [...items.keys()],
      getOwnPropertyDescriptor: (_, name) => (items.has(name) ? { value: items.get(name), writable: true, enumerable: true, configurable: true } : undefined),
    });
  }
  for (const name of ["localStorage", "sessionStorage"]) define(self, name, { value: createStorage() });
  const cookies = createStorage();
  define(document, "cookie", {
    get: () => Object.keys(cookies).map((name) => `${name}=${cookies[name]}`).join("; "),
    set(cookie) {
      const [pair] = String(cookie).split(";"), at = pair.indexOf("=");
      cookies.setItem(pair.slice(0, Math.max(at, 0)).trim(), pair.slice(at + 1).trim());
    },
  });

  // --- dialogs ---

  self.alert = (message = "") => {
    const [box, text, close] = ["dialog", "p", "button"].map((name) => document.createElement(name));
    Object.assign(text, { textContent: message, dir: "auto" }).style.whiteSpace = "pre-line";
    Object.assign(close, { textContent: "OK", onclick: () => box.remove() });
    box.append(text, close);
    const show = () => (document.body.append(box), box.showModal());
    if (document.body) show();
    else addEventListener("DOMContentLoaded", show);
  };
  // Answer yes, since the hall asks before anything is signed. Answer no if the same question is repeated immediately,
  // so that a loop can end.
  const confirmed = new Set();
  self.confirm = (message) => {
    report(`confirm answers yes in an app, since the hall asks before anything is said (“${message}”). To ask for more, put buttons into the page.`);
    if (!confirmed.size) setTimeout(() => confirmed.clear());
    return confirmed.size !== confirmed.add(String(message)).size;
  };
  self.prompt = (message) => {
    report(`prompt asks nothing in an app: put an <input> into the page (“${message}”).`);
    return null;
  };

  // --- event attributes in HTML that the app inserts later ---

  // The browser only runs scripts from the app's own file. Otherwise, members' text that the app inserts as HTML could
  // run as a script. This code therefore interprets attributes such as `onclick="take(3)"` itself. It only calls
  // functions that the app has defined, and only with plain values.
  const builtins = new Set();  // the browser's own functions, collected at the end of this file
  const INSERTED_HTML_ERROR = "Of HTML that is put into the page later no script runs, and onclick calls functions of the app with plain values: use addEventListener.";
  const CALL = /\s*(?:return\s+)?(event\.(?:preventDefault|stopPropagation)|[A-Za-z_$][\w$]*)\s*\(((?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|[^'"()])*)\)\s*(?:;\s*|$)/sy;
  const VALUE = /\s*(?:'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|(-?\d+(?:\.\d+)?)|(true|false|null|this|event|this\.value|this\.checked))\s*(?:,|$)/sy;
  function parseArguments(source, target, event) {
    const known = { true: true, false: false, null: null, this: target, event, "this.value": target.value, "this.checked": target.checked }, args = [];
    for (VALUE.lastIndex = 0; VALUE.lastIndex < source.length;) {
      const match = VALUE.exec(source);
      if (!match) return null;
      const [, single, double, number, name] = match;
      args.push(name ? known[name] : number ? Number(number) : (single ?? double).replace(/\\(.)/gs, "$1"));
    }
    return args;
  }
  // eslint-disable-next-line no-eval -- only eval finds a function that the app declared with `let` or `const`
  const findFunction = (name) => (0, eval)(`typeof ${name} === "function" && ${name}`);
  function run(code, target, event) {
    const calls = code.slice(0, 2000).trim().replace(/(^|;)\s*(return false|void\(0\)|void 0)?;?$/, "$1"), steps = [];
    for (CALL.lastIndex = 0; CALL.lastIndex < calls.length;) {
      const [, name, source] = CALL.exec(calls) ?? [], args = name && parseArguments(source.trim(), target, event), isEventMethod = name?.startsWith("event.");
      const call = args && (isEventMethod ? () => event[name.slice(6)]() : findFunction(name));
      if (args && !call) return report(`${name} is not found by a button: after a function in a module write window.${name} = ${name};`);
      if (!args || builtins.has(call)) return report(INSERTED_HTML_ERROR);
      steps.push(() => call.apply(target, args));
    }
    if (steps.map((step) => step()).includes(false) || /return false/.test(code)) event.preventDefault();
  }
  const handleEvent = (event) => event.composedPath().forEach((target) => {
    const code = target instanceof Element && !event.cancelBubble && !target[`on${event.type}`] && target.getAttribute(`on${event.type}`);
    if (code) run(code, target, event);
  });
  for (const type of ["click", "change", "input", "submit", "keydown", "keyup"]) addEventListener(type, handleEvent);

  // --- links: the hall shows the address, and the member opens it there ---

  function open(address, name) {
    let url;
    try {
      url = new URL(address, document.baseURI).href;
    } catch {
      return report(`${address} is no address.`);
    }
    if (url.startsWith(folder)) return report(`${shorten(url)} is not there: an app is one file, and its links lead to parts of it (#name) or elsewhere.`);
    if (!/^(blob|data):/.test(url)) return post({ leads: url });
    fetch(url).then((file) => file.blob()).then((file) => post({ made: { name: name || "file", file } }), () => report("The file that the app made cannot be read."));
  }
  self.open = (address) => {
    if (address) open(address);
    else report("An app opens no windows: show it in the page itself.");
    return null;
  };
  const SCRIPT_URL = /^\s*javascript:/i, isInPage = (link) => /^\s*#/.test(link.getAttribute("href")) || SCRIPT_URL.test(link.getAttribute("href"));
  addEventListener("click", (event) => {
    const link = event.composedPath().find((one) => one instanceof Element && one.matches("a[href], area[href]"));
    if (!link || event.defaultPrevented) return;
    const href = link.getAttribute("href");
    if (!isInPage(link)) {
      event.preventDefault();
      open(href, link.download);
    } else if (SCRIPT_URL.test(href)) {
      event.preventDefault();
      run(href.replace(SCRIPT_URL, ""), link, event);
    } else if ((link.target || document.querySelector("base[target]")) && link.hash) {
      event.preventDefault();
      location.hash = link.hash;
    }
  });
  // Some pages save a file by clicking on a link that is not part of the page.
  for (const name of ["click", "dispatchEvent"]) {
    const original = HTMLAnchorElement.prototype[name];
    HTMLAnchorElement.prototype[name] = function (...args) {
      if (this.isConnected || !this.hasAttribute("href") || isInPage(this) || (args[0] && args[0].type !== "click")) return original.apply(this, args);
      open(this.getAttribute("href"), this.download);
      return true;
    };
  }
  addEventListener("submit", (event) => {
    if (event.defaultPrevented || event.target.getAttribute("method") === "dialog") return;
    event.preventDefault();
    report("A form sends nothing: call event.preventDefault() in its 'submit', and say what it holds.");
  });

  // --- printing, copying and full screen ---

  self.print = () => {
    const page = document.documentElement, { width } = page.style, paper = 680;
    page.style.width = `${paper}px`;
    const height = page.scrollHeight;
    page.style.width = width;
    post({ prints: { width: paper, height } });
  };
  define(navigator, "clipboard", { value: {
    async writeText(text) {
      const field = Object.assign(document.createElement("textarea"), { value: text }), before = document.activeElement;
      document.body.append(field);
      field.select();
      const isCopied = document.execCommand("copy");
      field.remove();
      before?.focus();
      if (!isCopied) throw new Error("An app copies something when it is pressed, and not by itself.");
    },
    readText: async () => {
      throw new Error("An app does not read what was copied: let people paste it into an <input>.");
    },
  } });
  Element.prototype.requestFullscreen = async () => {
    throw new Error("An app does not fill the screen.");
  };

  // --- errors ---

  const withLine = (message, line) => (line > addedLines ? `${message} (line ${line - addedLines})` : message);
  addEventListener("unhandledrejection", ({ reason }) => {
    const [, line] = /\/page\b.*?:(\d+):\d+/.exec(reason?.stack) ?? [];
    report(withLine(reason?.message ?? reason, line));
  });
  addEventListener("error", ({ message, lineno, filename, target }) => {
    const missing = target.src || target.href;
    if (/^Script error|import statement|import declarations|'export'|export declarations/.test(message)) report('The functions are for modules: <script type="module"> import { follow, say } from "/moot.js";');
    else if (/indexedDB|IDBFactory/i.test(message)) report("An app keeps nothing in the browser: what has to last is said.");
    else if (message) report(filename === location.href.split("#")[0] ? withLine(message, lineno) : message);
    else if (/^(blob|data):/.test(missing)) report(`${shorten(missing)} cannot be shown.`);
  }, true);
  const explanations = {
    "form-action": () => "A form sends nothing: call event.preventDefault() in its 'submit', and say what it holds.",
    "connect-src": (url) => `${url} is not reached: an app reads through the functions of /moot.js alone.`,
    "frame-src": (url) => `${url} does not open: an app has no frames of its own.`,
    // eslint-disable-next-line no-useless-escape -- this file is placed inside a script element, which the tag would end
    "script-src-elem": (url) => `${url} is not loaded: copy what stands there into the file, between <script> and <\/script>.`,
    "style-src-elem": (url) => `${url} is not loaded: copy what stands there into the file, between <style> and </style>.`,
  };
  addEventListener("securitypolicyviolation", ({ effectiveDirective: rule, blockedURI: url, sample }) => {
    if (url === "inline" && rule === "script-src-attr" && /^\s*(return\s+)?(event\.)?[\w$]+\s*\(/.test(sample)) return;  // see above
    if (url === "inline") report(INSERTED_HTML_ERROR);
    else if (/moot\.js$/.test(url)) report('The functions come from "/moot.js", with the slash.');
    else report(explanations[rule]?.(shorten(url)) ?? `${shorten(url)} is not loaded: put it into the file itself, as an address that begins with data:`);
  });
  for (let object = self; object; object = Object.getPrototypeOf(object)) for (const { value } of Object.values(Object.getOwnPropertyDescriptors(object))) builtins.add(value);
}
