"""Find the manual on this computer. Packages contain a copy of `docs/`, and a checkout has the folder itself."""

import re
from pathlib import Path, PurePath
from typing import Final

_NODE: Final = Path(__file__).resolve().parents[1]
MANUAL: Final = (_NODE / "manual" if (_NODE / "manual").is_dir() else _NODE.parents[1]) / "docs"
"""The folder with `index.md`. `command_line.py` finds it in the same way, since `moot --help` imports nothing from
here.
"""


def locate_pages(text: str, manual: PurePath = MANUAL) -> str:
    """Return `text` with the full path of each page that it names, such as `docs/guides/keys.md`.

    A name that was wrapped after a hyphen becomes whole again.
    """
    return re.sub(
        r"(?<![\w/])docs/((?:[\w/]|-(?:\n *)?)+\.md)", lambda page: str(manual / "".join(page[1].split())), text
    )
