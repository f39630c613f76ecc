"""The scripts and styles of the pages. They are compressed once, and browsers keep them permanently."""

import gzip
import json
import re
from dataclasses import dataclass
from functools import cache
from hashlib import sha256
from importlib.resources import files
from pathlib import Path
from typing import Final

from node.support.hook_registry import feature_files
from node.web.server.script_bundle import bundle_script

_FOLDER: Final = Path(__file__).parent / "static"
_VENDOR_IMPORT: Final = re.compile(r'import\("\./(vendor/[\w-]+\.js)"\)')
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
    """Load all files for browsers by their path in static/.

    Our scripts are bundled with their imports, the sheets in styles/ are appended to hall.css in the order of their
    names, and the word lists for recovery words are added.
    """
    core, features = ((path for path in _FOLDER.rglob("*") if path.suffix in _MEDIA_TYPES), feature_files("*.js"))
    paths = {str(path.relative_to(_FOLDER)): path for path in core} | {path.name: path for path in features}
    contents = {name: paths[name].read_bytes() for name in sorted(paths)}
    contents["hall.css"] += b"".join(contents.pop(name) for name in list(contents) if name.startswith("styles/"))
    scripts = {name: data.decode() for name, data in contents.items() if name.endswith(".js") and "/" not in name}
    for name in (path.name for path in features):
        # A script without exports belongs to a single page.
        if re.search("^export ", scripts[name], re.MULTILINE):
            collection = "offline_rules.js" if name.endswith("_offline.js") else "form_actions.js"
            scripts[collection] += f'export * from "./{name}";\n'
    word_lists = {
        file.name: file.read_bytes().strip() + b"\n" for file in files("mnemonic").joinpath("wordlist").iterdir()
    }
    lists = {
        "english.txt": word_lists.pop("english.txt"),
        "languages.txt": b"".join(word_lists[name] for name in sorted(word_lists)),
    }
    return contents | {name: bundle_script(name, scripts).encode() for name in scripts} | lists


@cache
def get_static_path() -> str:
    """Return the URL prefix under which scripts, style sheets and images are served: `/static/HASH`.

    The hash changes with their content, so that browsers load an update at once and completely.
    """
    return f"/static/{sha256(b''.join(sha256(data).digest() for data in _load_files().values())).hexdigest()[:12]}"


def find_static_file(name: str) -> StaticFile | None:
    """Return a file as it is sent to browsers, or None if there is none with this name."""
    return _compress_file(name) if name in _load_files() else None


def load_static_text(name: str) -> str:
    """Return a script or style sheet as text, for a page that people save as a single file.

    A script contains the files from `vendor/` that it loads when it needs them.
    """
    text = _load_files()[name].decode()
    sources = {path: _load_files()[path].decode() for path in _VENDOR_IMPORT.findall(text)}
    if not sources:
        return text
    table = json.dumps(sources).replace("<", "\\u003c")
    loader = f"const $vendor = (path) => import(`data:text/javascript,${{encodeURIComponent({table}[path])}}`);\n"
    return loader + _VENDOR_IMPORT.sub(r'$vendor("\1")', text)


@cache
def _compress_file(name: str) -> StaticFile:
    return StaticFile(
        f"{_MEDIA_TYPES[Path(name).suffix]}; charset=utf-8", gzip.compress(_load_files()[name], 9, mtime=0)
    )
