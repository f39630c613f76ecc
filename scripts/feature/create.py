"""Write the files of a new feature, and add its kind of operation to the existing ones."""

import re
from collections.abc import Iterator
from pathlib import Path
from string import Template
from typing import Final

from protocol.council.operations.kinds import OPERATION_KINDS

__all__ = ["create_feature"]

_TEMPLATES: Final = Path(__file__).parent
"""The folder with the files of both variants. `NAME` in a path, and words such as `$name` in a file, are filled in."""
_KINDS: Final = "protocol/council/operations/kinds.py"
_SPECIFICATION: Final = "docs/protocol.md"
_BEFORE_SECTION: Final = "### The book\n"
"""The heading before which the specification gets the table of the new kind."""
_KINDS_TABLE: Final = re.compile(r"(?ms)^OPERATION_KINDS\b.*?^(?=\})")
"""The table of all kinds of operations, up to its closing brace."""


def create_feature(root: Path, name: str, kind: str = "") -> list[str]:
    """Create the feature `name` in the checkout at `root`, and return what to tell the developer.

    kind: a new kind of operation for its entries, such as `lend.offer`, or empty. Raises `ValueError` if that is not
    possible.
    """
    folder = root / "node" / "features" / name
    if re.fullmatch(r"[a-z]{2,30}", name) is None:
        raise ValueError("The name of a feature is one word in small letters: make feature NAME=lend")
    if folder.exists():
        raise ValueError(f"There is a feature called {name} already. Choose another name.")
    if kind and (kind in OPERATION_KINDS or re.fullmatch(r"[a-z]+\.[a-z]+", kind) is None):
        raise ValueError(
            f"{kind} is not a new kind of operation. Write two words in small letters, such as {name}.offer"
        )
    words = {
        "name": name,
        "title": name.capitalize(),
        "kind": kind,
        "body": "".join(part.capitalize() for part in kind.split(".")),
        "constant": f"{name.upper()}_KINDS",
    }
    variant = _TEMPLATES / ("new_kind" if kind else "existing_kinds")
    created = []
    for template in sorted(variant.glob("*/**/*.txt")):
        path = str(template.relative_to(variant)).removesuffix(".txt").replace("NAME", name)
        (root / path).parent.mkdir(exist_ok=True)
        (root / path).write_text(Template(template.read_text()).substitute(words))
        created.append(path)
    if kind:
        _add_kind(root / _KINDS, name, words["constant"])
        specification = Template((variant / "SPECIFICATION.txt").read_text()).substitute(words)
        _add_to_specification(root / _SPECIFICATION, specification)
    return list(_describe_next_steps(words, created))


def _add_kind(file: Path, name: str, constant: str) -> None:
    """Add a new kind of operation to the module that lists all kinds. The import of the kind's own module goes where
    its name belongs alphabetically, and the kind comes after all others.

    file: the module with the list. name: the kind's own module. constant: the name in it that defines the kind.
    """
    text = file.read_text()
    later = next(one for one in re.finditer(r"(?m)^from \.(\w+) import", text) if one[1] > name)
    text = f"{text[: later.start()]}from .{name} import {constant}\n{text[later.start() :]}"
    table = _KINDS_TABLE.search(text)
    assert table is not None
    file.write_text(f"{text[: table.end()]}    **{constant},\n{text[table.end() :]}")


def _add_to_specification(file: Path, table: str) -> None:
    text = file.read_text()
    assert _BEFORE_SECTION in text
    file.write_text(text.replace(_BEFORE_SECTION, f"{table}\n{_BEFORE_SECTION}", 1))


def _describe_next_steps(words: dict[str, str], created: list[str]) -> Iterator[str]:
    yield "Created:"
    yield from (f"  {path}" for path in created)
    if words["kind"]:
        yield f"Added {words['kind']} to {_KINDS} and {_SPECIFICATION}."
    yield ""
    yield f'The feature works already. To see it, type: make demo ARGS=--hall, and open "{words["title"]}" on the page "Us".'
    yield ""
    yield "What is left to do:"
    yield "- Write your texts into the template and the page, and change what they show."
    if words["kind"]:
        yield f"- Give {words['kind']} the fields that it needs, and describe it in {_SPECIFICATION}."
        yield f"- A field that names an attachment is only checked if its name is in _ATTACHMENT_FIELDS of {_KINDS}."
        yield "- Add any field that is not an id, an index, a time, a day or a boolean to tests/interop/client/shapes.mjs."
        yield "- Once the fields are final, record them: .venv/bin/python -m tests.vectors.make shapes"
    yield f"- Let the simulated communes use it as members would: tests/life/{words['name']}.py"
    yield '- Test it: make test ARGS="tests/life tests/unit/features tests/unit/council/operations --no-cov"'
    yield "- New texts are shown in English until someone translates them."
