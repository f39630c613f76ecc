"""The commands `moot order came` and `moot order bill`: what arrived from an order, and who pays what."""

import re
from typing import Final

import click

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, now_ms, print_json, short_id
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import UnclearAmount, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.order import messages as told
from folkmoot.features.order.delivery import OrderedArticle, list_delivery_differences
from folkmoot.features.order.schemas import OrderAnswer
from folkmoot.features.order.selection_command import get_order, pick_article, pick_own_order, print_order
from folkmoot.support.text_files import parse_whole_number
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.operations.accounts import Entry, EntryLine
from folkmoot_protocol.ids import parse_operation_id as parse_operation

_DELIVERED_PATTERN: Final = re.compile(r"(\S+?)(?:\s+for\s+(\S.*))?")
_EXAMPLES: Final = "'Jam=3' or 'Flour=24 for 26.40'"


def parse_order_amount(typed: str, currency: str) -> int:
    """Parse an amount such as `4.90`, and return it in the currency's smallest unit, such as cents.

    typed: the amount as the user typed it.
    currency: the currency of the order. Raise `Refused` if the text names another one.
    """
    parsed = parse_amount(typed, currency)
    if isinstance(parsed, UnclearAmount):
        raise Refused("order-amount", clean_text(describe_amount_error(parsed, terminal_reader().language)))
    if parsed.unit != currency:
        raise Refused("order-money", f"This order is in {currency}. Write all amounts in that currency.")
    return parsed.amount


@click.command("came", short_help="After a delivery, record any missing goods and any price changes.")
@click.argument("order")
@click.argument("what", nargs=-1, metavar="[ARTICLE=QUANTITY]...")
@click.option(
    "--besides",
    metavar="AMOUNT",
    help="Additional charges on the invoice, such as 4.90 for delivery. Everyone who ordered pays a share of these charges.",
)
@signs_in_council
def delivered(caller: CommandContext, order: str, what: tuple[str, ...], besides: str | None) -> None:
    """After a delivery, record any missing goods and any price changes.

    Do this before you split the bill. List only the articles whose quantity or price differs from the order:

    \b
      moot order came Wholesaler Jam=3 'Flour=24 for 26.40'

    In this example, the jam and the flour fell short: 3 jars and 24 kg arrived. The invoice charges 26.40 for the
    flour.

    If you use the command again, what you enter replaces what you entered before.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.
        ARTICLE=QUANTITY: An article, and how much of it arrived. If the price has changed, follow the quantity with the
            word 'for' and the total that was charged for this article.

    JSON: the OrderAnswer.
    """
    signer, answer = pick_own_order(caller, caller.council, order, sent=True)
    if any(part.state for part in answer.parts):
        raise Refused(
            "order-billed",
            f"You have already split the bill. Undo that first: moot money no {short_id(answer.bill or '')}",
        )
    quantities = dict(_parse_delivered(item, answer) for item in what)
    if len(quantities) < len(what):
        raise Refused("order-twice", "You named an article twice. Name each one once.")
    rows = list_delivery_differences(
        [OrderedArticle(article.price, article.pack, article.packs) for article in answer.articles], quantities
    )
    extra_charges = answer.besides if besides is None else parse_order_amount(besides, answer.money)
    signer.sign("order.came", order=answer.order, came=rows, besides=extra_charges)
    answer = get_order(signer, answer.order)
    return print_json(answer) if caller.as_json else print_order(answer, signer.me.membership)


def _parse_delivered(typed: str, order: OrderAnswer) -> tuple[int, tuple[int, int | None]]:
    name, _, counts = typed.rpartition("=")
    index = pick_article(typed, name, order.articles, _EXAMPLES)
    match = _DELIVERED_PATTERN.fullmatch(counts.strip())
    article = order.articles[index]
    pieces = None if match is None else parse_whole_number(match[1])
    if match is None or pieces is None:
        raise Refused("order-came", f"{typed!r} does not say how many arrived. Write it like {_EXAMPLES}.")
    if pieces > article.packs * article.pack:
        raise Refused("order-came", clean_text(told.describe_excess_delivery(article, terminal_reader().language)))
    return index, (pieces, None if match[2] is None else parse_order_amount(match[2], order.money))


@click.command("bill", short_help="Split the bill for an order that you placed.")
@click.argument("order")
@signs_in_council
def bill(caller: CommandContext, order: str) -> None:
    """Split the bill for an order that you placed.

    The command records what you paid, and each person's share. A share takes effect when the person confirms it by
    typing `moot money yes`. If they do not respond, the share takes effect after three days.

    You can safely repeat the command, because nothing is recorded twice.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.

    JSON: the OrderAnswer.
    """
    signer, found = pick_own_order(caller, caller.council, order, sent=True)
    if found.left:
        _sign_bill(signer, found)
        found = get_order(signer, found.order)
    elif found.bill is None:
        raise Refused("order-alone", "No one else ordered anything, so there is nothing to pay back.")
    return print_json(found) if caller.as_json else print_order(found, signer.me.membership)


def _sign_bill(signer: Signer, order: OrderAnswer) -> None:
    """Sign the bill of a group order, and an accounting entry for each member's share.

    Anything that an interrupted attempt has already signed is skipped.
    """
    from folkmoot.formats.parsing.dates import today

    day = today(now_ms()).isoformat()
    me = signer.membership
    bill_id = order.bill or signer.sign(
        "book.bill", day=day, unit=order.money, paid=order.whole, by=me, text=order.title, on=order.order
    )
    on = parse_operation(bill_id)

    def build_entry(whom: str, amount: int) -> Entry:
        lines: list[EntryLine] = [(MEMBER_ACCOUNT, me, amount), (MEMBER_ACCOUNT, parse_operation(whom), -amount)]
        return Entry(day, order.money, sorted(lines), on=on)

    signer.sign_bodies("book.entry", [(build_entry(share.whom, share.amount), [bill_id]) for share in order.left])
