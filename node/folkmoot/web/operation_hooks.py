"""The hooks through which features say which texts their operations contain, and which pages show them.

They are apart from `hooks.py` because a `Visit` depends on them. Times are in ms.
"""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from folkmoot.support.hook_registry import ValueHook, find_hook

if TYPE_CHECKING:
    from folkmoot.engine.councils.visitor_view import CouncilSource
    from folkmoot.views.messages.reader_context import Reader
    from folkmoot_protocol.council.council import Council
    from folkmoot_protocol.council.operations.base import Body


class TextSource(NamedTuple):
    """Where a text comes from.

    title, address: the title and the path of the page that contains the text.
    author: the author's name, or a phrase that also says what kind of text it is.
    day: the text's date, formatted for display.
    """

    title: str
    address: str
    author: str
    day: str


class ImportedTexts(NamedTuple):
    """Texts that members import in bulk. Each is an entry of its own in search results and in the saved pages.

    body: the class of the operations that contain them.
    get_operations: returns the ids of a council's operations that may be of this class.
    list_texts: yields the attachment index and the time of each current text of an operation.
    to_plain_text: converts such an attachment for the search.
    describe_source: is given the service, the reader, the council, the operation, the attachment index and the time.
    """

    body: type[Body]
    get_operations: Callable[[Council], Collection[bytes]]
    list_texts: Callable[[Council, bytes], Iterable[tuple[int, int]]]
    to_plain_text: Callable[[str], str]
    describe_source: Callable[[CouncilSource, Reader, Council, bytes, int, int], TextSource]


class MemberTexts(NamedTuple):
    """What the search and the saved pages need to know about a feature's operations with texts.

    The functions are given a council and the id of an operation.

    find_record: returns something with the operation's `body`, or None if it is not the feature's or has no effect.
    find_page: returns the path of the page that shows its texts, relative to the council's address. None stands for
        the page of a single entry.
    is_shown: says whether pages still show these texts.
    list_choices: returns more texts that are in the body itself, such as the articles of an order.
    name: stands in for the title of all these operations, marked with `gettext_noop`. Empty if they have titles.
    find_list: returns the path of a list that has all that the page of a single entry says, relative to the council's
        address. The download saves that list instead. None if there is no such list.
    """

    find_record: Callable[[Council, bytes], Any]
    find_page: Callable[[Council, bytes], str | None]
    is_shown: Callable[[Council, bytes], bool] = lambda _council, _id: True
    list_choices: Callable[[Body], Sequence[str]] = lambda _body: ()
    name: str = ""
    find_list: Callable[[Council, bytes], str | None] = lambda _council, _id: None


member_texts: Final = ValueHook[MemberTexts]("texts", "TEXTS")
"""The feature's texts, for the search and the saved pages."""
imported_texts: Final = ValueHook[ImportedTexts]("texts", "IMPORTED_TEXTS")
"""Texts that were imported in bulk, for the same."""


@find_hook("pages")
def find_page_path(council: Council, id: bytes, /) -> str | None:
    """Return the page on which an operation is shown, relative to the council's address."""
