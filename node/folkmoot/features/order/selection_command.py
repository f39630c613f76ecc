"""Look up a group order (a joint purchase) or one of its articles by the name typed in a command, and print orders."""

from collections.abc import Sequence

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.advice import quote_words
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_lines
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.titles import pick_titled
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.order import messages
from folkmoot.features.order.schemas import ArticleAnswer, OrderAnswer
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import MemberAnswer


def pick_order(client: Client, path: str, query: str) -> OrderAnswer:
    """Return the group order whose title contains `query`, or whose id starts with it.

    Of several with the same title, return the only one that is not placed. Raise `Refused` if the choice is unclear.

    path: the council's path in the API.
    """
    return pick_titled(
        client.get(f"{path}/orders", list[OrderAnswer]),
        query,
        lambda one: (one.order, one.title),
        lambda problem: Refused("order-unknown", f"{problem} To see all orders: moot order list"),
        "order",
        lambda one: not one.sent,
    )


def get_order(signer: Signer, id: str) -> OrderAnswer:
    """Fetch the current state of the group order with this id from the node."""
    return signer.client.get(f"{signer.path}/orders/{id}", OrderAnswer)


def pick_own_order(
    caller: CommandContext, council: str | None, query: str, *, sent: bool = False
) -> tuple[Signer, OrderAnswer]:
    """Return the user's `Signer`, and a group order that the user started. Raise `Refused` if it is someone else's.

    query: a part of the order's title, or the start of its id.
    sent: True if the order must already have been placed with the seller, False if it must still be open.
    """
    signer = unlock_signer(caller, council, members_only=sent)
    order = pick_order(signer.client, signer.path, query)
    if order.by.membership != signer.me.membership:
        raise Refused("order-by", f"Only {clean_text(order.by.name)}, who opened the order, can do this.")
    if order.sent and not sent:
        raise Refused(
            "order-over",
            f"You have already {'cancelled' if order.back else 'placed'} this order, so you can no longer change it. To open a new one: moot order open TITLE",
        )
    if sent and not order.sent:
        raise Refused(
            "order-open",
            f"You have not placed this order yet. Once you have: moot order sent {quote_words(order.title or query)}",
        )
    return signer, order


def pick_article(typed: str, name: str, articles: Sequence[ArticleAnswer], example: str) -> int:
    """Return the index of the product (article) in a group order that is called `name`, ignoring case.

    The start of a name is enough if only one article matches. Raise `Refused` if none or several match.

    typed: what the user wrote, for error messages.
    example: an example of how to write it, for error messages.
    """
    needle = collapse_spaces(name).casefold()
    matches = [index for index, article in enumerate(articles) if article.name.casefold().startswith(needle)]
    exact = [index for index in matches if articles[index].name.casefold() == needle]
    if needle and len(exact or matches) == 1:
        (index,) = exact or matches
        check_named_in_full(name.strip(), [articles[index].name])
        return index
    if needle and matches:
        choices = ", ".join(clean_text(articles[index].name) for index in matches)
        raise Refused("order-wants", f"{typed!r} matches several articles: {choices}. Write more of the name.")
    names = ", ".join(clean_text(article.name) for article in articles)
    raise Refused(
        "order-wants", f"{typed!r} is not an article of this order. The articles are: {names}. Write it like {example}."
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
    return next((member.membership for member in roll if member.person == people[0].person), None)


def print_order(order: OrderAnswer, me: str | None) -> None:
    """Print who gets what from a group order, as the member `me` sees it."""
    reader = terminal_reader(me)
    language = reader.language
    if order.title:
        print_lines(one_line(order.title, 200))
    print_lines(clean_text(messages.describe_order(order, reader)))
    if deadline := messages.describe_order_deadline(order, reader):
        print_lines(clean_text(deadline))
    for article in order.articles:
        if article.wanted or not order.sent:
            price = messages.describe_offer(article, order.money, language)
            demand = f": {clean_text(messages.describe_demand(article, language))}" if article.wanted else ""
            print_lines(f"  {clean_text(article.name)}, {clean_text(price)}{demand}")
    for part in (entry for entry in order.parts if entry.wants):
        pays = language.money(part.pays, order.money)
        print_lines(
            f"  {clean_text(part.who.name)}: {clean_text(messages.format_goods(order, part, language))}, {pays}"
        )
    print_lines(language.gettext("Total: %(whole)s", whole=language.money(order.whole, order.money)))
    for line in (
        *filter(None, [messages.describe_former_members(order, language)]),
        *messages.describe_bill_state(order, reader),
    ):
        print_lines(clean_text(line))
