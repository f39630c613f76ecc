"""Read docstrings for the generated reference: their paragraphs, their notes on arguments, and those of attributes."""

import ast
import inspect
import re
import sys
from collections.abc import Collection
from functools import cache
from itertools import pairwise
from textwrap import dedent

__all__ = ["format_docstring", "read_attribute_docs"]

_NOTE = re.compile(r"(\w+(?:, \w+)*): (.*)")
_Block = tuple[list[str], str]


def format_docstring(docstring: str, names: Collection[str] = (), *, with_notes: bool = True) -> str:
    """Return a docstring in Markdown, with its notes as a list and its indented paragraphs as code.

    names: the arguments or fields. A line that begins with some of them and a colon is a note.
    """
    text, follows_note = "", False
    for subjects, block in _split(docstring, names):
        if not subjects:
            text += f"\n\n{block}"
        elif with_notes:
            text += ("\n" if follows_note else "\n\n") + f"- `{'`, `'.join(subjects)}`: {block}"
        follows_note = bool(subjects)
    return text.strip()


def read_attribute_docs(owner: type) -> dict[str, str]:
    """Return the descriptions of a class's attributes, including inherited ones, by name.

    A description is the string below an attribute, or else a note in the docstring of its class.
    """
    docs: dict[str, str] = {}
    for base in reversed(owner.__mro__):
        if not base.__module__.startswith(("folkmoot.", "folkmoot_protocol.")):
            continue
        for subjects, note in _split(base.__doc__ or "", inspect.get_annotations(base)):
            docs |= dict.fromkeys(subjects, note[0].upper() + note[1:])
        body = _parse_classes(base.__module__)[base.__name__].body
        constructor = next(
            (one.body for one in body if isinstance(one, ast.FunctionDef) and one.name == "__init__"), []
        )
        for pair in pairwise([*body, *constructor]):
            match pair:
                case (ast.AnnAssign(target=target) | ast.Assign(targets=[target]), ast.Expr(ast.Constant(str(text)))):
                    docs[ast.unparse(target).removeprefix("self.")] = " ".join(text.split())
    return docs


@cache
def _parse_classes(module: str) -> dict[str, ast.ClassDef]:
    tree = ast.parse(inspect.getsource(sys.modules[module]))
    return {one.name: one for one in tree.body if isinstance(one, ast.ClassDef)}


def _split(docstring: str, names: Collection[str]) -> list[_Block]:
    """Return the paragraphs and notes of a docstring in Markdown, each after the names that it is a note on."""
    blocks: list[_Block] = []
    for paragraph in inspect.cleandoc(docstring).split("\n\n"):
        if paragraph.startswith("    "):
            blocks.append(([], f"```python\n{dedent(paragraph)}\n```"))
            continue
        for number, line in enumerate(paragraph.splitlines()):
            if (note := _NOTE.fullmatch(line)) and set(note[1].split(", ")) <= set(names):
                blocks.append((note[1].split(", "), note[2]))
            elif number == 0:
                blocks.append(([], line))
            else:
                subjects, text = blocks.pop()
                blocks.append((subjects, text + ("\n" if line.startswith(("- ", "|")) else " ") + line.strip()))
    return blocks
