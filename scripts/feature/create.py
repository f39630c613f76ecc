"""Write the files of a new plug-in."""

import keyword
import re
import shlex
import sys
from pathlib import Path
from string import Template
from typing import Final

from folkmoot.plugins.own_kinds import OWN_KIND_HINT, is_own_kind

__all__ = ["create_plugin"]

_TEMPLATES: Final = Path(__file__).parent / "package"
"""The files of the package. `NAME` in a path, and words such as `$name` in a file, are filled in."""


def create_plugin(folder: Path, name: str, kind: str = "") -> list[str]:
    """Create a plug-in's package in a new or empty folder, and return what to tell the developer.

    Raises `ValueError` if that is not possible.

    kind: the kind of operation for its entries. If it is empty or has two words, it is put below `org.example`.
    """
    if re.fullmatch(r"[a-z]{2,30}", name) is None or keyword.iskeyword(name):
        raise ValueError("The name of a plug-in is one word in small letters: make feature NAME=lend")
    kind = kind or f"{name}.note"
    kind = f"org.example.{kind}" if kind.count(".") == 1 else kind
    if not is_own_kind(kind):
        raise ValueError(f"{kind} cannot be the name of a kind. {OWN_KIND_HINT}")
    if folder.exists() and any(folder.iterdir()):
        raise ValueError(f"{folder} is not empty. Choose another name, or another folder with DIR=.")
    domain, _, word = kind.rpartition(".")
    words = {"name": name, "title": name.capitalize(), "domain": domain, "word": word}
    created = []
    for template in sorted(_TEMPLATES.rglob("*.txt")):
        path = template.relative_to(_TEMPLATES).as_posix().removesuffix(".txt").replace("NAME", name)
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(Template(template.read_text("utf-8")).substitute(words), "utf-8")
        created.append(f"  {path}")
    python, place = shlex.quote(sys.executable), shlex.quote(str(folder))
    return [
        f"Created in {folder}:",
        *created,
        "",
        "The plug-in works already. To install it, and to see it with sample data:",
        f"  {python} -m pip install --editable {place}",
        "  make demo ARGS=--hall",
        f'Then open "{words["title"]}" under "Us", "Tools".',
        "",
        f"Before a council uses it, make sure that {domain} is a domain of yours, in reverse. It cannot be changed later.",
        "The guide is docs/guides/plugins.md.",
    ]
