"""Build the package for npm, with which JavaScript programs sign operations: `python -m scripts.npm`, or `make npm`.

It contains the same files with which the pages for members sign, so both produce the same bytes.
"""

import gzip
import json
import re
import shutil
import subprocess
from importlib.metadata import version
from pathlib import Path
from typing import Final

import folkmoot.web
from folkmoot.web.static_files import find_static_file, list_scripts, read_script
from scripts.javascript_kinds import generate_kinds
from scripts.typescript_types import generate_types

__all__ = ["assemble", "pack"]

_ROOT: Final = Path(__file__).parent.parent
_SOURCE: Final = Path(__file__).parent / "javascript"
_STATIC: Final = Path(folkmoot.web.__file__).parent / "static"
_IMPORT: Final = re.compile(r'(?:from |import\()"\./([\w/-]+\.js)"')
_WORD_LISTS: Final = ("english.txt", "languages.txt")


def assemble(folder: Path) -> None:
    """Copy the contents of the npm package, except its generated types, to `folder`, which must not exist yet."""
    shutil.copytree(_SOURCE, folder)
    manifest = json.loads((folder / "package.json").read_text())
    (folder / "package.json").write_text(json.dumps(manifest | {"version": version("folkmoot")}, indent=2) + "\n")
    shutil.copy(_ROOT / "LICENSE", folder)
    (folder / "vendor").mkdir()
    shutil.copy(_STATIC / "vendor" / "LICENSE", folder / "vendor")
    for name in _WORD_LISTS:
        words = find_static_file(name)
        assert words is not None
        text = json.dumps(gzip.decompress(words.gzipped).decode(), ensure_ascii=False)
        (folder / name).with_suffix(".js").write_text(f"export default {text};\n")
    (folder / "kinds.js").write_text(generate_kinds())
    todo, paths = [path.name for path in _SOURCE.glob("*.js")], {path.name: path for path in list_scripts()}
    while todo:
        for used in _IMPORT.findall((folder / todo.pop()).read_text()):
            if not (folder / used).exists():
                (folder / used).write_text(read_script(paths.get(used, _STATIC / used)), encoding="utf-8")
                todo.append(used)


def pack(folder: Path) -> Path:
    """Build the package as one file in `folder`, for `npm install FILE`, and return its path."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    assemble(folder / "package")
    (folder / "package" / "api.d.ts").write_text(generate_types())
    done = subprocess.run(
        ["npm", "pack", "--silent", "./package"], cwd=folder, capture_output=True, text=True, check=True
    )
    return folder / done.stdout.strip()


if __name__ == "__main__":
    print(pack(_ROOT / "dist" / "npm").relative_to(_ROOT))
