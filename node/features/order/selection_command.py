"""Find the order or the article that someone names at a terminal, and print an order."""

from collections.abc import Sequence

from node.api.schemas import MemberAnswer
from node.cli.actions.signing import Signer, unlock_signer
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import clean_text, one_line, print_lines
from node.cli.terminal.reader_language import terminal_reader
from node.client import Client
from node.errors import Refused
from node.features.order import messages
from node.features.order.schemas import ArticleAnswer, OrderAnswer


def pick_order(client: Client, path: str, given: str) -> OrderAnswer:
    """Return the group order whose title contains `given`, or whose id starts with it.

    If several match and only one has not been placed yet, return that one. Otherwise raise `Refused`, as when none
    matches.

    path: the council's path in the API.
    """
    wanted = given.strip().casefold()
    every = client.get(f"{path}/orders", list[OrderAnswer])
    found = [one for one in every if one.order.startswith(wanted) or wanted in (one.title or "").casefold()]
    running = [one for one in found if not one.sent]
    if len(found) == 1 or len(running) == 1:
        return (running or found)[0]
    what = "matches several orders" if found else "matches no order"
    raise Refused(
        "order-unknown", f"{given!r} {what}. Type more of the title, or the id. To see all orders: moot order list"
    )


def get_order(signer: Signer, id: str) -> OrderAnswer:
    """Fetch the current state of the group order with this id from the node."""
    return signer.client.get(f"{signer.path}/orders/{id}", OrderAnswer)


def pick_own_order(
    caller: CommandContext, council: str | None, given: str, *, sent: bool = False
) -> tuple[Signer, OrderAnswer]:
    """Return the user's `Signer`, and a group order that the user started. Raise `Refused` if it is someone else's.

    given: a part of the order's title, or the start of its id.
    sent: True if the order must already have been placed with the seller, False if it must still be open.
    """
    signer = unlock_signer(caller, council, members_only=sent)
    found = pick_order(signer.client, signer.path, given)
    if found.by.membership != signer.me.membership:
        raise Refused("order-by", f"Only {clean_text(found.by.name)} can do this, who opened the order.")
    if found.sent and not sent:
        raise Refused(
            "order-over",
            f"You have already {'cancelled' if found.back else 'placed'} this order, so you can no longer change it. To open a new one: moot order open",
        )
    if sent and not found.sent:
        raise Refused(
            "order-open",
            f"You have not placed this order yet. Once you have: moot order sent {one_line(found.title or given)}",
        )
    return signer, found


def pick_article(typed: str, name: str, articles: Sequence[ArticleAnswer], like: str) -> int:
    """Return the index of the product (article) in a group order that is called `name`, ignoring case.

    The start of a name is enough if only one article matches. Raise `Refused` if none or several match.

    typed: what the user wrote, for error messages.
    like: an example of how to write it, for error messages.
    """
    wanted = " ".join(name.split()).casefold()
    places = [place for place, one in enumerate(articles) if one.name.casefold().startswith(wanted)]
    whole = [place for place in places if articles[place].name.casefold() == wanted]
    if wanted and len(whole or places) == 1:
        return (whole or places)[0]
    if wanted and places:
        several = ", ".join(clean_text(articles[place].name) for place in places)
        raise Refused("order-wants", f"{typed!r} matches several articles: {several}. Write more of the name.")
    names = ", ".join(clean_text(one.name) for one in articles)
    raise Refused(
        "order-wants", f"{typed!r} is not an article of this order. The articles are: {names}. Write it like {like}."
    )


def find_own_membership(client: Client, caller: CommandContext, path: str) -> str | None:
    """Return the membership of the person at the terminal, or None if it is unclear who that is.

    path: the council's address in the API.
    """
    keystore = caller.keystore()
    people = [keystore.person(keystore.pick_name(caller.name))] if caller.name else keystore.people()
    if len(people) != 1:
        return None
    roll = client.get(f"{path}/roll", list[MemberAnswer])
    return next((one.membership for one in roll if one.person == people[0].person), None)


def print_order(found: OrderAnswer, me: str | None) -> None:
    """Print who gets what from a group order, as the member `me` sees it."""
    reader = terminal_reader(me)
    language = reader.language
    if found.title:
        print_lines(one_line(found.title, 200))
    print_lines(clean_text(messages.describe_order(found, reader)))
    if ends := messages.describe_order_deadline(found, reader):
        print_lines(clean_text(ends))
    for one in found.articles:
        if one.wanted or not found.sent:
            price = messages.describe_offer(one, found.money, language)
            stands = f": {clean_text(messages.describe_demand(one, language))}" if one.wanted else ""
            print_lines(f"  {clean_text(one.name)}, {clean_text(price)}{stands}")
    for part in (one for one in found.parts if one.wants):
        pays = language.money(part.pays, found.money)
        print_lines(
            f"  {clean_text(part.who.name)}: {clean_text(messages.format_goods(found, part, language))}, {pays}"
        )
    print_lines(language.gettext("Total: %(whole)s", whole=language.money(found.whole, found.money)))
    for told in (
        *filter(None, [messages.describe_former_members(found, language)]),
        *messages.describe_bill_state(found, reader),
    ):
        print_lines(clean_text(told))
