"""The scripts and styles of the pages. They are compressed once, and browsers keep them permanently."""

import gzip
import json
import re
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from importlib.resources import files
from itertools import chain
from pathlib import Path
from typing import Final

from folkmoot.formats.i18n.languages import CATALOGUES, SOURCE_LANGUAGE, Language, list_languages, load_language
from folkmoot.formats.i18n.script_texts import build_words_script, embed_table, list_script_texts
from folkmoot.support.hook_registry import feature_files
from folkmoot.support.own_files import list_own_files, read_own_bytes, read_own_text
from folkmoot.web.server import script_bundle

_FOLDER: Final = Path(__file__).parent / "static"
_VENDOR_IMPORT: Final = re.compile(r'import\("\./(vendor/[\w-]+\.js)"\)')
_OTHER_FOLDER: Final = re.compile(r'"\.\./(?:(?=vendor/)|\w+/(?=\w+\.js"))')
_TABLE_IMPORT: Final = re.compile(r'^import (\w+) from "([\w./]+\.json)" with \{ type: "json" \};$', re.MULTILINE)
_NEEDED: Final = re.compile(r"""\sdata-(?:act|begins|uses-script-of)=["']?(\w+)""")
_WRITING_FIELD: Final = re.compile(r'<(?:textarea|input)\s[^>]*dir="auto"')
_PART_SUFFIX: Final = ".part.js"
_PARTS_WITHOUT_ACTIONS: Final = (
    "copy_page",
    "effect_words",
    "file_cleaning",
    "linked_fields",
    "previews",
    "receipt_words",
    "repeated_operations",
    "shared_files",
    "stale_forms",
    "writing_tools",
)
_MEDIA_TYPES: Final = {
    ".js": "text/javascript",
    ".css": "text/css",
    ".svg": "image/svg+xml",
    ".png": "image/png",
    ".txt": "text/plain",
}


@dataclass(frozen=True, slots=True)
class StaticFile:
    """A script, style sheet, image or word list for the web pages, compressed with gzip for sending to browsers."""

    media_type: str
    gzipped: bytes


@cache
def _load_files() -> dict[str, bytes]:
    """Load all files for browsers, except our own scripts, by their path in static/.

    The sheets in styles/ are appended to hall.css in the order of their names, and the word lists for recovery words
    are added.
    """
    paths = {path for path in list_own_files(_FOLDER, "**/*") if path.suffix in _MEDIA_TYPES}.difference(list_scripts())
    contents = {path.relative_to(_FOLDER).as_posix(): read_own_bytes(path) for path in sorted(paths)}
    contents["hall.css"] += b"".join(contents.pop(name) for name in list(contents) if name.startswith("styles/"))
    word_lists = {
        file.name: file.read_bytes().strip() + b"\n" for file in files("mnemonic").joinpath("wordlist").iterdir()
    }
    lists = {
        "english.txt": word_lists.pop("english.txt"),
        "languages.txt": b"".join(word_lists[name] for name in sorted(word_lists)),
    }
    return contents | lists


@cache
def load_scripts() -> dict[str, str]:
    """Return the sources of the pages' own scripts by file name, as the bundler takes them.

    They are shrunk, and the collections of actions and offline rules include those of the features.
    """
    scripts = {path.name: script_bundle.shrink_script(read_script(path)) for path in list_scripts()}
    for name in (path.name for path in feature_files("*.js")):
        # A script without exports belongs to a single page.
        if re.search("^export ", scripts[name], re.MULTILINE):
            collection = "offline_rules.js" if name.endswith("_offline.js") else "form_actions.js"
            scripts[collection] += f'export * from "./{name}";\n'
    return scripts


def read_script(path: Path) -> str:
    """Return the source of one of the pages' own scripts, with its imports as they are served: all from one folder.

    A table of texts that it imports from a JSON file becomes part of it.
    """
    source = _OTHER_FOLDER.sub('"./', read_own_text(path))
    return _TABLE_IMPORT.sub(lambda found: embed_table(found[1], read_own_bytes(path.parent / found[2])), source)


@cache
def _get_page_script() -> script_bundle.PageScript:
    return script_bundle.PageScript(load_scripts(), later=_PARTS_WITHOUT_ACTIONS)


def add_script_parts(html: str) -> str:
    """Return a page with links to the scripts that its forms need. The service worker stores them with the page."""
    script = re.search(rf'src="{get_static_path()}/page(?P<ending>\.[\w.]+)"', html)
    if script is None:
        return html  # A page with a script of its own loads no parts.
    parts = sorted({part for action in _NEEDED.findall(html) if (part := _get_page_script().actions.get(action))})
    if _WRITING_FIELD.search(html):
        parts.append("writing_tools")
    if "<template data-words-effect>" in html:
        parts.append("effect_words")
    if 'type="file"' in html:
        parts.append("file_cleaning")
    if " data-from-link" in html:
        parts.append("linked_fields")
    links = (
        f'<link rel="modulepreload" href="{get_static_path()}/{part}.part{script["ending"]}" data-part="{part}">'
        for part in parts
    )
    return html.replace("</head>", f"{''.join(links)}</head>", 1)


def list_scripts() -> list[Path]:
    """Return the source files of the pages' own scripts."""
    core = (path for path in list_own_files(_FOLDER, "*/*.js") if path.parent.name != "vendor")
    return sorted([*core, *feature_files("*.js")], key=lambda path: path.name)


def get_script_name(script: str, language: Language) -> str:
    """Return the file name of a page's script in a language, such as `page.js` or `page.de.js`.

    The translations are in the same file, so that a bad connection cannot deliver the script without them.
    """
    return f"{script}.js" if language.code == SOURCE_LANGUAGE else f"{script}.{language.code}.js"


def _build_words(name: str, code: str) -> str:
    """Return the line with the translations that a script needs, or nothing if it translates no sentences."""
    scripts = load_scripts()
    part = name.removesuffix(_PART_SUFFIX) if name.endswith(_PART_SUFFIX) else None
    if part or name == "page.js":
        sources = _get_page_script().list_sources(part)
    elif "phone_words.js" not in (sources := script_bundle.list_reachable(name, scripts)):
        return ""
    texts = (text for source in sources for text in list_script_texts(scripts[source]))
    return build_words_script(texts, load_language(code), adds=part is not None)


def _split_language(name: str) -> tuple[str, str | None]:
    """Return a file's name without its language, and the code of that language if it has one."""
    match = re.fullmatch(r"(\w+(?:\.part)?)\.(\w+)\.js", name)
    return (f"{match[1]}.js", match[2]) if match and match[2] in list_languages() else (name, None)


def _read_file(name: str) -> bytes:
    plain_name, code = _split_language(name)
    if plain_name in _load_files():
        return _load_files()[plain_name]
    return ((_build_words(plain_name, code) if code else "") + _build_script(plain_name)).encode()


def _build_script(name: str) -> str:
    """Bundle a script. This waits until a browser asks for it, since most are only imported by others."""
    if name.endswith(_PART_SUFFIX):
        return _get_page_script().bundle_part(name.removesuffix(_PART_SUFFIX))
    return _get_page_script().bundle() if name == "page.js" else script_bundle.bundle_script(name, load_scripts())


@cache
def get_static_path() -> str:
    """Return the URL prefix under which scripts, style sheets and images are served: `/static/HASH`.

    The hash changes with their content, so that browsers load an update at once and completely.
    """
    inputs = Path(__file__), Path(script_bundle.__file__), *list_own_files(CATALOGUES, "*.po")
    scripts = (f"{name}\n{source}".encode() for name, source in load_scripts().items())
    contents = chain(_load_files().values(), scripts, map(read_own_bytes, inputs))
    return f"/static/{sha256(b''.join(sha256(data).digest() for data in contents)).hexdigest()[:12]}"


def find_static_file(name: str) -> StaticFile | None:
    """Return a file as it is sent to browsers, or None if there is none with this name."""
    plain_name = _split_language(name)[0]
    is_part = plain_name.endswith(_PART_SUFFIX) and plain_name.removesuffix(_PART_SUFFIX) in _get_page_script().parts
    return _compress_file(name) if is_part or plain_name in _load_files() or plain_name in load_scripts() else None


def load_static_text(name: str) -> str:
    """Return a script or style sheet as text, for a page that people save as a single file.

    A script contains the files from `vendor/` that it loads when it needs them.
    """
    text = _read_file(name).decode()
    sources = {path: _load_files()[path].decode() for path in _VENDOR_IMPORT.findall(text)}
    if not sources:
        return text
    table = json.dumps(sources).replace("<", "\\u003c")
    loader = f"const $vendor = (path) => import(`data:text/javascript,${{encodeURIComponent({table}[path])}}`);\n"
    return loader + _VENDOR_IMPORT.sub(r'$vendor("\1")', text)


@cache
def _compress_file(name: str) -> StaticFile:
    return StaticFile(f"{_MEDIA_TYPES[Path(name).suffix]}; charset=utf-8", gzip.compress(_read_file(name), 9, mtime=0))
