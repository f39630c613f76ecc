"""Folkmoot for Python programs.

- `Person` founds, joins and leaves councils, and gives a `Program` for each of them.
- `Reader` reads a council and follows what happens in it, without a key.
- `Program` does the same, and writes in a member's name.
- `BallotLine` and the other result types can be passed to `Program.get`.
- `run_node` runs a node inside your own Trio program.
- `folkmoot.testing` gives your tests a real node with a council.

Each name is loaded when it is first used.
"""

from importlib import import_module
from typing import TYPE_CHECKING

__all__ = [
    "CharterChanges",
    "EmbeddedNode",
    "Event",
    "OperationAnswer",
    "Person",
    "Program",
    "Question",
    "Reader",
    "Refused",
    "run_node",
]

_MODULE_OF = {
    "CharterChanges": "folkmoot.client.charters",
    "EmbeddedNode": "folkmoot.embedding",
    "Event": "folkmoot.client",
    "OperationAnswer": "folkmoot.views.schemas",
    "Person": "folkmoot.client.person",
    "Program": "folkmoot.client.program",
    "Question": "folkmoot.views.schemas.questions",
    "Reader": "folkmoot.client.reader",
    "Refused": "folkmoot.errors",
    "run_node": "folkmoot.embedding",
}

if TYPE_CHECKING:
    from folkmoot._results import *  # noqa: F403  # a generated list
    from folkmoot.client import Event
    from folkmoot.client.charters import CharterChanges
    from folkmoot.client.person import Person
    from folkmoot.client.program import Program
    from folkmoot.client.reader import Reader
    from folkmoot.embedding import EmbeddedNode, run_node
    from folkmoot.errors import Refused
    from folkmoot.views.schemas import OperationAnswer
    from folkmoot.views.schemas.questions import Question
else:
    # A type checker must not see this, or it would accept every misspelt name.
    def __getattr__(name: str) -> object:
        module = _MODULE_OF.get(name, "folkmoot._results" if name[:1].isupper() else None)
        if module is None or not hasattr(import_module(module), name):
            raise AttributeError(f"module '{__name__}' has no attribute '{name}'")
        return getattr(import_module(module), name)


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})
