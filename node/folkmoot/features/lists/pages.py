"""The pages of a council's built-in shared lists, such as the shopping list, and the links to them on other pages."""

from collections.abc import Iterator
from typing import Final

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.features.lists.messages import LISTS
from folkmoot.features.lists.queries import iterate_items, list_items
from folkmoot.web import hooks
from folkmoot.web.hooks import Beginning, SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency

_CLEARABLE_LISTS: Final = ("shopping", "bringing")
"""The lists from which one press removes everything that someone has taken."""


@get("/c/{council:str}/list", sync_to_thread=False)
def show_list_templates(visit: VisitDependency) -> Response[str]:
    """Show the kinds of lists from which members can choose, apart from the shopping list."""
    templates = {name: texts for name, texts in LISTS.items() if name != "shopping"}
    return render_page(visit, "list_templates.html", "us", templates=templates)


@get("/c/{council:str}/list/{name:str}", sync_to_thread=False)
def show_list(visit: VisitDependency, name: FromPath[str]) -> Response[str]:
    """Show the shared list `name`, such as `shopping`, with a form for adding an item."""
    if name not in LISTS:
        raise AccessDenied
    items = list_items(visit.service, visit.council, visit.names, name, visit.me)
    own_titles = [
        item.title
        for item in items
        if item.title and item.who is not None and item.who.membership == get_reader(visit).me
    ]
    return render_page(
        visit,
        "list.html",
        "us",
        name=name,
        texts=LISTS[name],
        items=items,
        taken=[item.item for item in items if item.who is not None and name in _CLEARABLE_LISTS],
        bought=", ".join(own_titles) if name == "shopping" else "",
    )


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield a row for the council's overview page ("Us") for each shared list, such as things to borrow.

    The page shows the shopping list first, and the others by name. Those that are not in use yet share one row.
    """
    language = get_reader(visit).language
    used = {item.added.to for item in visit.council.lists.all()}
    if LISTS.keys() - used - {"shopping"}:
        purpose = language.gettext("Things to lend, to water or to bring")
        yield SharedItem(1, "list", language.gettext("List"), is_used=False, purpose=purpose)
    for name, texts in LISTS.items():
        if name != "shopping" and name not in used:
            continue
        free_count = sum(item.who is None for item in iterate_items(visit.council, name))
        note = language.ngettext(
            "%(number)s thing", "%(number)s things", free_count, number=language.number(free_count)
        )
        place = 2 if name == "shopping" else 6
        purpose = language.gettext("Note what we need, and tick off what was bought") if name == "shopping" else ""
        yield SharedItem(place, f"list/{name}", language.gettext(texts.title), note, name in used, purpose)


@hooks.list_beginnings.implement
def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield what lists add to the menu behind the button "New": adding to the shopping list, once it is in use."""
    gettext = get_reader(visit).language.gettext
    if any(item.added.to == "shopping" for item in visit.council.lists.all()):
        yield Beginning(
            6, "list/shopping", gettext("We need something"), gettext("For the shopping list"), icon="basket"
        )


ROUTES = hooks.page_routes.provide([show_list_templates, show_list])
