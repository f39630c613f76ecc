"""Buy in bulk as a group."""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Final

import click

from folkmoot.cli.actions.duplicates import confirm_second_item
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice, quote_words
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.encoding_option import encoding_option, read_with_encoding
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    now_ms,
    one_line,
    print_columns,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.errors import Refused
from folkmoot.features.order import messages
from folkmoot.features.order.articles import ArticleInput, ArticleProblem, format_article
from folkmoot.features.order.articles import parse_articles as offered
from folkmoot.features.order.bill_command import bill, delivered, parse_order_amount
from folkmoot.features.order.price_list import parse_price_list
from folkmoot.features.order.schemas import ArticleAnswer, OrderAnswer
from folkmoot.features.order.selection_command import (
    find_own_membership,
    get_order,
    pick_article,
    pick_order,
    pick_own_order,
    print_order,
)
from folkmoot.formats.parsing.durations import parse_deadline
from folkmoot.formats.parsing.whole_amounts import parse_whole_amount
from folkmoot.support.text_files import load_bytes
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.operations.orders import Article
from folkmoot_protocol.council.units import get_decimal_places

_ARTICLE_PATTERN: Final = re.compile(
    r"(.*\S)\s*=\s*(\S.*?)(?:\s+for\s+(\d+(?:[.,]\d+)*)\s*(.*?))?(?:,\s*at least\s+(\d+))?"
)
_EXAMPLES: Final = "'Flour=27.49 for 25 kg' or 'Jam=4, at least 4'"


@click.group("order", short_help="Buy in bulk as a group.")
def command() -> None:
    """Buy in bulk as a group.

    \b
    1. One member, the buyer, starts the order:    moot order open
    2. Everyone says how much they want:           moot order say
    3. The buyer records the purchase:             moot order sent
    4. The buyer records what arrived:             moot order came
    5. The buyer splits the bill:                  moot order bill

    The goods are sold in whole packs, such as sacks or crates. In step 2, members can therefore also give the largest
    quantity that they would accept. This helps to round the order up to whole packs.
    """


command.add_command(delivered)
command.add_command(bill)


@command.command("open")
@click.argument("title")
@click.option(
    "--article",
    "articles",
    multiple=True,
    metavar="NAME=PRICE",
    help="An article and its price per pack, as in the example above. Repeat this option for each article.",
)
@click.option(
    "--list",
    "file",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    metavar="FILE",
    help="Read the articles from a spreadsheet that has one row for each article. The columns can have the headings 'what', 'price', 'pack', 'unit' and 'at least'.",
)
@encoding_option
@click.option(
    "--read-as",
    "way",
    type=click.IntRange(1),
    metavar="NUMBER",
    help="If the prices in the spreadsheet are ambiguous, the command shows a numbered list of ways to interpret them. Enter the number of the correct one.",
)
@click.option("--like", metavar="ORDER", help="Reuse the articles from an earlier order. Enter that order's title.")
@click.option("--in", "within", metavar="SPAN", default="7d", show_default=True, help="How long the order stays open.")
@click.option(
    "--money",
    metavar="CURRENCY",
    default="EUR",
    show_default=True,
    help="The currency of the prices, as a three-letter code.",
)
@click.option("--text", metavar="TEXT", help="A note for the others, such as where to collect the goods.")
@signs_in_council
def open_(
    caller: CommandContext,
    title: str,
    articles: tuple[str, ...],
    file: Path | None,
    way: int | None,
    like: str | None,
    within: str,
    money: str,
    text: str | None,
) -> None:
    """Start a group order, with you as the buyer.

    For example:

    \b
      moot order open Wholesaler --article 'Flour=27.49 for 25 kg' \\
          --article 'Jam=4, at least 6'

    In this example, flour costs 27.49 for a pack of 25 kg. Jam costs 4.00 a jar, and the group has to order at least 6
    jars.

    To import the articles from a spreadsheet, use --list. The command then shows how it interpreted each row, and
    asks you to confirm.

    Arguments:
        TITLE: A name for the order, such as the name of the seller.

    JSON: the OrderAnswer.
    """
    signer = unlock_signer(caller)
    typed = [_parse_article(raw_article) for raw_article in articles]
    if like is not None:
        earlier = pick_order(signer.client, signer.path, like)
        typed += [
            format_article(article.name, article.unit, article.price, article.pack, article.least, earlier.money)
            for article in earlier.articles
        ]
    if file is not None:
        typed += _read_price_list(file, money.upper(), way)
    money, rows = _check_articles(typed, money.upper())
    if file is not None:
        confirm(
            [clean_text(line) for line in messages.describe_packs(typed, money, terminal_reader().language)],
            "Offer this?",
        )

    def list_open() -> list[tuple[str, str | None]]:
        answers = signer.client.get(f"{signer.path}/orders", list[OrderAnswer])
        return [(one.order, one.title) for one in answers if not (one.sent or one.back)]

    confirm_second_item("order", title, list_open, "moot order show")
    until = parse_deadline(within, None, now_ms())
    order = signer.sign("order.open", title=collapse_spaces(title), until=until, money=money, articles=rows, text=text)
    answer = get_order(signer, order)
    return caller.print_answer(
        answer,
        [
            f"You opened an order: '{one_line(title, 60)}', until {format_deadline(answer.until)}.",
            f"To order something yourself: moot order say {short_id(answer.order)} {quote_words(f'{answer.articles[0].name}=2')}",
        ],
    )


def _read_price_list(file: Path, currency: str, choice_number: int | None) -> list[ArticleInput]:
    """Return the articles in a price list.

    If the list is ambiguous and no interpretation was chosen, print the possible ones and raise `Refused`.

    currency: the currency of the prices.
    choice_number: the number of the interpretation that the user chose, from 1.
    """
    data = load_bytes(file)
    parsed = read_with_encoding(file.name, lambda encoding: parse_price_list(data, encoding))
    language = terminal_reader().language
    choice = dict(enumerate(parsed.choices, 1)).get(choice_number or 0)
    candidates = [choice] if choice else parsed.choices
    chosen = choice or parsed
    skipped = set(chosen.skipped_lines).intersection(*(one.skipped_lines for one in candidates))
    if warning := messages.describe_skipped_lines(sorted(skipped), language):
        print_notes(clean_text(warning))
    if choice or not parsed.choices:
        return chosen.rows
    for number, sample in enumerate(parsed.list_samples(), 1):
        print_notes(f"{number}  {clean_text('; '.join(messages.describe_packs(sample, currency, language)))}")
    raise Refused(
        "order-list",
        "The list does not say whether the prices are per pack or per piece, or whether they include tax or a discount. Choose the line above that is right, such as --read-as 1",
    )


def _parse_article(typed: str) -> ArticleInput:
    match = _ARTICLE_PATTERN.fullmatch(typed.strip())
    if match is None:
        raise Refused("order-article", f"{typed!r} has no clear price. Write it like {_EXAMPLES}.")
    return ArticleInput(*(group or "" for group in match.groups()))


def _check_articles(typed: Sequence[ArticleInput], currency: str) -> "tuple[str, list[Article]]":
    if get_decimal_places(currency) is None:
        raise Refused("order-money", f"{currency!r} is not a currency. Write its three letters, such as EUR.")
    checked = offered(typed, currency)
    if isinstance(checked, ArticleProblem):
        raise Refused(
            "order-article",
            f"{clean_text(messages.describe_article_problem(checked, terminal_reader().language))} Write it like {_EXAMPLES}.",
        )
    return checked


@command.command("say", short_help="Say which goods you want in a group order, and how much of each.")
@click.argument("order")
@click.argument("wants", nargs=-1, metavar="[ARTICLE=QUANTITY]...")
@signs_in_council
def say_(caller: CommandContext, order: str, wants: tuple[str, ...]) -> None:
    """Say which goods you want in a group order, and how much of each.

    For example:

    \b
      moot order say Wholesaler Flour=5 Rice=2-4

    In this example, both articles are sold by the kilogram. You want 5 kg of flour. You also want 2 kg of rice, but
    will accept up to 4 kg if that completes a pack.

    Your list replaces any list that you gave before. To withdraw from the order, use the command without any articles.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.
        ARTICLE=QUANTITY: An article, and how much of it you want. The quantity can be a number or a range.

    JSON: the OrderAnswer.
    """
    signer = unlock_signer(caller)
    answer = pick_order(signer.client, signer.path, order)
    if answer.sent:
        raise Refused(
            "order-over",
            f"{clean_text(answer.by.name)} has already placed this order. Ask them whether anything is left over.",
        )
    if wants and (full_notice := messages.describe_full_order(answer, terminal_reader(signer.me.membership))):
        raise Refused("order-full", clean_text(full_notice))
    rows = sorted(_parse_wanted(want, answer.articles) for want in wants)
    if len({index for index, *_ in rows}) < len(rows):
        raise Refused("order-twice", "You named an article twice. Name each one once.")
    signer.sign("order.say", order=answer.order, wants=[row for row in rows if row[2]])
    answer = get_order(signer, answer.order)
    return print_json(answer) if caller.as_json else print_order(answer, signer.me.membership)


def _parse_wanted(typed: str, articles: Sequence[ArticleAnswer]) -> tuple[int, int, int]:
    name, separator, counts = typed.rpartition("=")
    example = f"{articles[0].name}=2 or {articles[0].name}=2-4"
    if not separator:
        raise Refused(
            "order-wants", f"{clean_text(typed)!r} does not say how many you want. Write it like {clean_text(example)}."
        )
    index = pick_article(typed, name, articles, example)
    raw_min, _, raw_max = re.sub("[–—]", "-", counts).partition("-")
    minimum = parse_whole_amount(raw_min)
    maximum = parse_whole_amount(raw_max) if raw_max else minimum
    if maximum < minimum or maximum > 2000:
        raise Refused(
            "order-wants",
            "Write how many you want, and then how many you would take at most, such as 5-8. The limit is 2000.",
        )
    return index, minimum, maximum


@command.command("longer", short_help="Give members more time to join your order.")
@click.argument("order")
@click.option(
    "--in",
    "within",
    metavar="SPAN",
    default="7d",
    show_default=True,
    help="How long the order stays open, counted from now.",
)
@signs_in_council
def longer(caller: CommandContext, order: str, within: str) -> None:
    """Give members more time to join an order that you started.

    This is useful if members have not yet ordered enough to make up a whole pack.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.

    JSON: the OrderAnswer.
    """
    signer, answer = pick_own_order(caller, caller.council, order)
    signer.sign("order.longer", order=answer.order, until=parse_deadline(within, None, now_ms()))
    answer = get_order(signer, answer.order)
    return caller.print_answer(
        answer, f"The order is now open until {format_deadline(answer.until)}. Everyone's requests have been kept."
    )


@command.command("sent")
@click.argument("order")
@click.option(
    "--besides",
    metavar="AMOUNT",
    default="0",
    help="Additional charges on the invoice, such as 4.90 for delivery. Everyone who ordered pays a share of these charges.",
)
@signs_in_council
def sent(caller: CommandContext, order: str, besides: str) -> None:
    """Record that you have placed the order with the seller.

    After you have used this command, members can no longer change their quantities, and each member sees what they will
    get.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.

    JSON: the OrderAnswer.
    """
    signer, answer = pick_own_order(caller, caller.council, order)
    extra_charges = parse_order_amount(besides, answer.money)
    requests = [part.said for part in answer.parts if part.wants]
    signer.sign("order.sent", order=answer.order, says=requests, besides=extra_charges)
    answer = get_order(signer, answer.order)
    if caller.as_json:
        return print_json(answer)
    print_order(answer, signer.me.membership)
    return print_lines(f"Once the goods have arrived, split the bill: moot order bill {short_id(answer.order)}")


@command.command("back")
@click.argument("order")
@signs_in_council
def back(caller: CommandContext, order: str) -> None:
    """Cancel an order that you started.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.

    JSON: the OrderAnswer.
    """
    signer, answer = pick_own_order(caller, caller.council, order)
    signer.sign("order.sent", order=answer.order, says=[])
    return caller.print_answer(
        get_order(signer, answer.order),
        f"You cancelled the order. To offer the same articles again: moot order open TITLE --like {short_id(answer.order)}",
    )


@command.command("list")
@in_council
def list_(caller: CommandContext) -> None:
    """List the group orders.

    JSON:
        orders: A list of OrderAnswer objects.
    """
    client = connect_to_node(caller)
    orders = client.get(f"/v1/councils/{pick_council(client, caller.council).council}/orders", list[OrderAnswer])
    if caller.as_json:
        return print_json({"orders": orders})
    if not orders:
        return print_advice("There are no group orders. To open one: moot order open TITLE")
    rows: list[list[str]] = []
    for order in orders:
        if order.back:
            state = "cancelled"
        elif order.sent:
            state = "ordered"
        else:
            state = f"until {format_deadline(order.until)}"
        rows.append([short_id(order.order), one_line(order.title or "(no title)", 40), state])
    return print_columns(rows, ("id", "title", "state"))


@command.command("show")
@click.argument("order")
@click.option(
    "--save",
    "file",
    type=click.Path(dir_okay=False, path_type=Path),
    metavar="FILE",
    help="Save a list that you can send to the seller. It shows each article's product code and the number of packs. The file name has to end in .xlsx or .csv.",
)
@force_option
@in_council
def show(caller: CommandContext, order: str, file: Path | None) -> None:
    """Show who gets what from an order, and how much they pay.

    Arguments:
        ORDER: A part of the order's title, or the first characters of its id.

    JSON: the OrderAnswer.
    """
    client = connect_to_node(caller)
    path = f"/v1/councils/{pick_council(client, caller.council).council}"
    answer = pick_order(client, path, order)
    if file is not None:
        _save_purchase_file(answer, file)
    return print_json(answer) if caller.as_json else print_order(answer, find_own_membership(client, caller, path))


def _save_purchase_file(order: OrderAnswer, file: Path) -> None:
    """Save the list of what to buy for a group order, as .xlsx or .csv.

    Raise `Refused` for another file type, or if the file exists and `--force` was not given.
    """
    from folkmoot.features.order.purchase_messages import FILE_TYPES, build_purchase_file

    if file.suffix.casefold() not in FILE_TYPES:
        raise Refused(
            "order-file", "The name of the file has to end in .xlsx for a spreadsheet, or in .csv for a plain table."
        )
    check_new_file(file)
    write_file(file, build_purchase_file(order, file.suffix.casefold(), terminal_reader().language))
