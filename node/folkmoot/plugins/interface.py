"""Everything that a plug-in may use. `folkmoot.plugin` exports it, and later releases keep it working."""

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from inspect import iscoroutinefunction
from typing import Any, Final, Generic, NamedTuple, Protocol, TypeVar, overload

from folkmoot.plugins.fields import Field, describe_fields
from folkmoot.plugins.own_kinds import is_own_kind

_T = TypeVar("_T")
_Body_co = TypeVar("_Body_co", covariant=True)
_PATH: Final = re.compile(r"/|(/[a-z0-9_-]+)+")


class NotFound(Exception):
    """Raise this in a page or an API route to answer with the status 404."""


@dataclass(frozen=True, slots=True)
class Member:
    """A person, or in a common council a member council.

    id: the id of the membership. Two objects with the same id are equal.
    is_current: False if the member has left or was removed.
    """

    id: str
    name: str = field(compare=False)
    is_current: bool = field(compare=False)


@dataclass(frozen=True, slots=True)
class Entry(Generic[_Body_co]):
    """An operation of one of the plug-in's kinds.

    author: the member who signed it, or whose program did.
    time: when it was signed, in UTC. It comes from the author's clock, so it can be false.
    body: an instance of the kind's dataclass.
    """

    id: str
    author: Member
    time: datetime
    body: _Body_co


class Council(Protocol):
    """A read-only view of one council. It is only valid until the function that received it returns."""

    @property
    def id(self) -> str:
        """The council's id."""

    @property
    def name(self) -> str:
        """The council's name."""

    @property
    def members(self) -> Sequence[Member]:
        """The current members, sorted by name."""

    @property
    def today(self) -> date:
        """The present day in the council's time zone."""

    @overload
    def entries(self) -> list[Entry[object]]: ...
    @overload
    def entries(self, kind: type[_T], /, *kinds: type[_T]) -> list[Entry[_T]]: ...
    def entries(self, *kinds: type[Any]) -> list[Entry[Any]]:
        """Return the entries of these kinds in log order, which is the same on every node.

        Operations that do not fit their dataclass are left out, and so are erased ones, and those whose texts have
        not arrived.

        kinds: classes that this plug-in registered with `Plugin.kind`. Without any, all of them.
        """


@dataclass(frozen=True, slots=True)
class Visit:
    """A member's request for a page.

    query: the parameters after the `?` in the address.
    language: the code of the reader's language, such as `de`.
    """

    me: Member
    query: Mapping[str, str]
    language: str


@dataclass(frozen=True, slots=True)
class Pending:
    """Something that waits for members, on their page "Now" and wherever else pending items are listed.

    key: identifies the item within the plug-in for as long as it waits, such as an entry's id.
    text: one sentence below the title.
    members: the members for whom it waits.
    page: the path of the plug-in's page on which they answer, with a query if it needs one.
    until: when the item disappears by itself. Without a time zone, it is in the council's.
    """

    key: str
    title: str
    text: str
    members: Collection[Member]
    page: str = "/"
    until: datetime | None = None


PageFunction = Callable[[Council, Visit], Mapping[str, object]]
ApiFunction = Callable[[Council, Mapping[str, str]], object]
PendingFunction = Callable[[Council], Iterable[Pending]]
_Page = TypeVar("_Page", bound=PageFunction)
_Api = TypeVar("_Api", bound=ApiFunction)
_Pending = TypeVar("_Pending", bound=PendingFunction)


class Kind(NamedTuple):
    """A registered kind of operation. name: its full name, such as `org.example.seeds.offer`."""

    name: str
    body: type[Any]
    fields: Mapping[str, Field]


@dataclass(frozen=True, slots=True)
class Declarations:
    """What a plug-in has registered. Only the node reads this.

    kinds: by the last word of their names.
    pages: the name of the template and the function, by path.
    routes: the API's functions, by path.
    """

    kinds: dict[str, Kind] = field(default_factory=dict)
    pages: dict[str, tuple[str, PageFunction]] = field(default_factory=dict)
    routes: dict[str, ApiFunction] = field(default_factory=dict)
    pending: list[PendingFunction] = field(default_factory=list)


class Plugin:
    """A plug-in. The package's entry point in the group `folkmoot.plugins` names this object.

    The constructor and the decorators raise `ValueError` or `TypeError` for what they cannot register.

    domain: a domain of yours in reverse, such as `org.example.seeds`. It begins the name of each kind, and is part of
        the address of each page and route.
    title: what members read in the link to the plug-in's page.
    """

    def __init__(self, domain: str, title: str) -> None:
        if not is_own_kind(f"{domain}.a"):
            raise ValueError(
                f"{domain!r} is not a domain in reverse, such as org.example.seeds, or begins with a word that Folkmoot uses for its own kinds."
            )
        if not title.strip():
            raise ValueError("A plug-in needs a title.")
        self.domain: Final = domain
        self.title: Final = title
        self.declarations: Final = Declarations()

    def kind(self, name: str) -> Callable[[type[_T]], type[_T]]:
        """Return a decorator that makes a frozen dataclass the body of the kind of operation `DOMAIN.NAME`."""
        full_name = f"{self.domain}.{name}"
        kinds = self.declarations.kinds
        if not isinstance(name, str) or "." in name or not is_own_kind(full_name):  # type: ignore[redundant-expr]  # Callers may forget the name.
            raise ValueError(
                f"{name!r} cannot name a kind. Use a-z, 0-9 and '-', and at most 64 characters with the domain."
            )

        def register(body: type[_T]) -> type[_T]:
            if name in kinds or any(kind.body is body for kind in kinds.values()):
                raise ValueError(f"The kind {name!r}, or its class, is registered twice.")
            kinds[name] = Kind(full_name, body, describe_fields(body))
            return body

        return register

    def page(self, path: str, template: str) -> Callable[[_Page], _Page]:
        """Return a decorator for a function `(council, visit)` that returns the variables of a page's template.

        path: such as `/` or `/history`. The page "Us" links to `/`.
        template: the name of a file in the package's folder `templates`.
        """

        def register(function: _Page) -> _Page:
            _check_path(path, self.declarations.pages)
            self.declarations.pages[path] = (template, _check_function(function))
            return function

        return register

    def api(self, path: str) -> Callable[[_Api], _Api]:
        """Return a decorator for a function `(council, query)` whose result the API returns as JSON.

        path: what follows `GET /v1/councils/{council}/plugins/DOMAIN`, such as `/offers`.
        """

        def register(function: _Api) -> _Api:
            _check_path(path, self.declarations.routes)
            self.declarations.routes[path] = _check_function(function)
            return function

        return register

    def pending(self, function: _Pending) -> _Pending:
        """Decorator: register a function `(council)` that lists pending items.

        It is called again after each change in the council, and each day.
        """
        self.declarations.pending.append(_check_function(function))
        return function


def _check_path(path: str, taken: Collection[str]) -> None:
    if _PATH.fullmatch(path) is None:
        raise ValueError(f"{path!r} is not a path such as '/' or '/offers'. Pass variable parts in the query.")
    if path in taken:
        raise ValueError(f"The path {path!r} is registered twice.")


def _check_function(function: _T) -> _T:
    if iscoroutinefunction(function):
        raise TypeError(f"{function.__name__} must not be async.")
    return function
