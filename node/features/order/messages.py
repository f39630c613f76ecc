"""Sentences about group orders: who gets what, how full a pack is, and the state of the bill."""

from collections.abc import Iterable, Sequence
from typing import Final

from node.api.messages.amounts import describe_amount_error
from node.api.messages.reader_context import Reader, capitalize
from node.api.messages.silent_entries import describe_objection_time, describe_unconfirmed
from node.features import OperationTexts
from node.features.money.messages import describe_missing_confirmations
from node.features.order.articles import MAX_ARTICLES, MAX_PIECES, ArticleProblem, TypedArticle, parse_articles
from node.features.order.schemas import ArticleAnswer, OrderAnswer, PartAnswer
from node.i18n.languages import Language, gettext_noop
from protocol.council.operations.orders import MAX_ORDER_PEOPLE

TOO_LATE: Final = gettext_noop("Your last change came too late. Ask %(name)s if anything is left.")

_MAX_LINES: Final = 10


def format_quantity(number: int, article: ArticleAnswer, language: Language) -> str:
    """Format a quantity, such as `7 kg Flour`, or `2 Jam` for an article without a unit."""
    return " ".join(filter(None, (language.number(number), article.unit, article.name)))


def describe_offer(article: ArticleAnswer, money: str, language: Language) -> str:
    """Describe an article's price and pack size, and the supplier's minimum quantity: `€7.74 for 6 kg, at least 12`.

    money: the currency of the order.
    """
    what = {
        "price": language.money(article.price, money),
        "pack": f"{language.number(article.pack)} {article.unit}".rstrip(),
    }
    price = language.gettext("%(price)s for %(pack)s", **what) if article.pack > 1 or article.unit else what["price"]
    least = language.gettext("at least %(number)s", number=language.number(article.least)) if article.least else ""
    return language.join_parts(filter(None, (price, least)))


def describe_packs(rows: Iterable[TypedArticle], money: str | None, language: Language) -> list[str]:
    """Describe what one pack of each article contains and costs.

    An example is `Oats: 1 pack = 6 x 500 g, €7.74`. Unclear rows are returned as they were typed.
    """
    found = list[str]()
    for row in rows:
        read = parse_articles([row], money)
        if isinstance(read, ArticleProblem):
            found.append(language.join_parts([row.name, row.price]))
            continue
        unit, ((name, counted_in, price, pack, _),) = read
        whole = f"{language.number(pack)} {counted_in}".rstrip()
        found.append(
            language.gettext(
                "%(name)s: 1 pack = %(pack)s, %(price)s", name=name, pack=whole, price=language.money(price, unit)
            )
        )
    return found


def describe_skipped_lines(lines: Sequence[int], language: Language) -> str:
    """Describe which lines of a price list were skipped, such as totals and unavailable articles.

    Empty if there are none.
    """
    numbers = language.join_parts([language.number(line) for line in lines[:_MAX_LINES]]) + (
        " …" if len(lines) > _MAX_LINES else ""
    )
    if not lines:
        return ""
    return language.ngettext(
        "Line %(lines)s was left out. It is a total, not available, or has no clear price.",
        "Lines %(lines)s were left out. Each is a total, not available, or has no clear price.",
        len(lines),
        lines=numbers,
    )


def describe_article_problem(fault: ArticleProblem, language: Language) -> str:
    """Describe why an article cannot be offered as it was typed, and what to write instead."""
    most = language.number(MAX_PIECES)
    match fault.rule:
        case "none":
            return language.gettext("Enter what people can order, and what it costs.")
        case "many":
            return language.gettext(
                "An order can have up to %(number)s items. Split this one in two.", number=language.number(MAX_ARTICLES)
            )
        case "twice":
            why = language.gettext("This is listed twice. Give each item its own name.")
        case "money":
            why = language.gettext("An order uses one currency. Enter all prices in the same one.")
        case "pack":
            why = language.gettext(
                "A pack has 1 to %(most)s whole pieces. Count in something else, such as kilos or bags.", most=most
            )
        case "least":
            why = language.gettext("The minimum has to be a whole number, up to %(most)s.", most=most)
        case "price" if fault.price is not None:
            why = describe_amount_error(fault.price, language)
        case _:
            why = language.gettext("This is too long. Make it shorter.")
    return language.gettext("%(name)s: %(words)s", name=fault.name, words=why)


def describe_full_order(it: OrderAnswer, reader: Reader) -> str:
    """Say that the reader cannot join a group order because `MAX_ORDER_PEOPLE` others have. Empty if fewer have."""
    language, others = reader.language, [one for one in it.parts if one.wants and one.who.membership != reader.me]
    if len(others) < MAX_ORDER_PEOPLE:
        return ""
    people = language.number(MAX_ORDER_PEOPLE)
    return language.gettext("This order is full: %(people)s people have joined. Open another one.", people=people)


def describe_demand(article: ArticleAnswer, language: Language) -> str:
    """Describe the demand for an article in a group order, such as `7 wanted, 6 ordered`.

    The text adds how many pieces arrived if that differs, or how many more must be wanted so that everyone gets theirs.
    """
    wanted, ordered = language.number(article.wanted), language.number(article.packs * article.pack)
    told = language.gettext("%(wanted)s wanted, %(ordered)s ordered", wanted=wanted, ordered=ordered)
    if article.pieces != article.packs * article.pack:
        return f"{told}. " + language.gettext("%(number)s arrived.", number=language.number(article.pieces))
    if not article.missing:
        return told
    number = language.number(article.missing)
    return f"{told}. " + language.gettext(
        "If someone takes %(number)s more, there is enough for everyone.", number=number
    )


def format_goods(it: OrderAnswer, part: PartAnswer, language: Language) -> str:
    """List the goods that one person (`part`) gets from the group order `it`: `7 kg Flour, 2 l Oil`, or `Nothing`."""
    found = [
        format_quantity(number, one, language) for one, number in zip(it.articles, part.gets, strict=True) if number
    ]
    return language.join_parts(found) if found else language.gettext("Nothing")


def describe_order(it: OrderAnswer, reader: Reader) -> str:
    """Say who is placing, has placed or has cancelled a group order (a purchase that several members make together).

    Once it is placed, add what the reader gets: `Ana has placed the order. You get 7 kg Flour for €9.00.`
    """
    language, mine = reader.language, it.by.membership == reader.me
    if it.back:
        if not it.sent:
            return language.gettext(
                "%(name)s has left, so this will not be ordered. Someone else can offer the same again.",
                name=it.by.name,
            )
        return (
            language.gettext("You cancelled this order.")
            if mine
            else language.gettext("%(name)s cancelled this order.", name=it.by.name)
        )
    if not it.sent:
        return (
            language.gettext("You are ordering this.")
            if mine
            else language.gettext("%(name)s is ordering this.", name=it.by.name)
        )
    begins = (
        language.gettext("You have placed the order.")
        if mine
        else language.gettext("%(name)s has placed the order.", name=it.by.name)
    )
    part = next((one for one in it.parts if one.who.membership == reader.me), None)
    late = it.late and not mine and reader.me in it.late
    if late:
        begins = f"{begins} " + language.gettext(TOO_LATE, name=it.by.name)
    if part is None or not part.wants:
        if mine or late or it.by_left:
            return begins
        ask = language.gettext("You did not ask for anything. Ask %(name)s if anything is left.", name=it.by.name)
        return f"{begins} {ask}"
    ends = language.gettext("You get nothing.")
    if any(part.gets):
        pays = language.money(part.pays, it.money)
        ends = language.gettext(
            "You get %(goods)s for %(amount)s.", goods=format_goods(it, part, language), amount=pays
        )
        if it.by_left and part.entry is None and part.pays:
            ends = f"{ends} " + language.gettext(
                "%(name)s left before recording who pays what. Pay them your share yourself.", name=it.by.name
            )
    return f"{begins} {ends}"


def describe_former_members(it: OrderAnswer, language: Language) -> str:
    """Name the people who joined a group order and then left the council, and say what happens to their share.

    Returns an empty string if there are none, or if the order will not be placed.
    """
    if not it.gone or it.back:
        return ""
    if it.sent:
        return language.gettext(
            "%(names)s left after the order was placed. No one can ask them for their share: it stays with %(name)s until someone else takes it.",
            names=language.format_list(it.gone),
            name=it.by.name,
        )
    return language.gettext(
        "%(names)s left. What they wanted will not be ordered.", names=language.format_list(it.gone)
    )


def describe_excess_delivery(article: ArticleAnswer, language: Language) -> str:
    """Return the message for someone who records that more of an article arrived than was ordered."""
    ordered = format_quantity(article.packs * article.pack, article, language)
    return language.gettext("%(ordered)s were ordered. Treat anything extra as a separate order.", ordered=ordered)


def describe_order_deadline(order: OrderAnswer, reader: Reader) -> str:
    """Say until when members can join a group order or, if that time is up, what the reader can still do.

    Empty once the order was placed with the supplier or cancelled.
    """
    language = reader.language
    if order.sent or order.back:
        return ""
    if order.until > reader.now:
        return capitalize(language.until(order.until, reader.now), language)
    if order.by.membership == reader.me:
        return language.gettext("Time is up. Place the order now, or keep it open for longer.")
    return language.gettext("Time is up. You can still join until %(name)s places the order.", name=order.by.name)


def describe_own_part(it: OrderAnswer, reader: Reader) -> str:
    """Describe the reader's share of the bill for a group order: `Ana paid €40.00. Your share is €12.00.`

    The reader is asked to confirm this share. Empty if they have none.
    """
    language, part = reader.language, next((one for one in it.parts if one.who.membership == reader.me), None)
    if part is None:
        return ""
    paid, amount = language.money(it.whole, it.money), language.money(part.pays, it.money)
    return language.gettext(
        "%(name)s paid %(paid)s. Your share is %(amount)s.", name=it.by.name, paid=paid, amount=amount
    )


def describe_objection(it: OrderAnswer, reader: Reader) -> str:
    """Describe the deadline until which the reader can object to their share of a group order's bill.

    Returns an empty string if there is no such deadline, for example because they have to confirm the share.
    """
    mine = next((one for one in it.parts if one.who.membership == reader.me), None)
    silence = None if mine is None or mine.state != "waits" else mine.silence
    return "" if mine is None or silence is None else describe_objection_time(silence, mine.who, reader)


def describe_bill_state(it: OrderAnswer, reader: Reader) -> list[str]:
    """Return sentences on a group order's bill: its total, who has yet to confirm their share, and who disputes it.

    Empty until the bill has been split among the people who ordered.
    """
    language = reader.language
    if it.bill is None or all(one.entry is None for one in it.parts):
        return []
    found = [language.gettext("The bill has been split: %(amount)s.", amount=language.money(it.whole, it.money))]
    others = [one for one in it.parts if one.who.membership != reader.me]
    waits = [one for one in others if one.state == "waits"]
    if names := [one.who.name for one in waits if one.silence is None]:
        found.append(describe_missing_confirmations(names, language))
    found += dict.fromkeys(
        describe_objection_time(one.silence, one.who, reader) for one in waits if one.silence is not None
    )
    found.append(describe_unconfirmed([one.who for one in others if one.state == "counts" and one.silence], reader))
    return [
        *filter(None, found),
        *(
            language.gettext("%(name)s says this was wrong.", name=name)
            for name in _list_names_by_state(it, "no", reader)
        ),
        *(
            language.gettext("%(name)s has left and can no longer confirm this.", name=name)
            for name in _list_names_by_state(it, "gone", reader)
        ),
    ]


def _list_names_by_state(it: OrderAnswer, state: str, reader: Reader) -> Sequence[str]:
    return [one.who.name for one in it.parts if one.state == state and one.who.membership != reader.me]


LIST_ERRORS: Final = {
    "orders.articles": gettext_noop(
        "No row has a name and a price. Put the headings “what” and “price” above these columns."
    ),
    "orders.headings": gettext_noop("%(cell)s: unknown heading. Use “what”, “price” and “pack” above these columns."),
}
"""The rule that a list of articles broke -> the message to the person who entered the list."""
SIGNED: Final = {
    "order.came": OperationTexts("recorded what arrived from an order", gettext_noop("You recorded what arrived from an order")),
    "order.longer": OperationTexts("kept an order open for longer", gettext_noop("You kept an order open for longer")),
    "order.open": OperationTexts("opened an order", gettext_noop("You opened an order")),
    "order.say": OperationTexts("said what they want to order", gettext_noop("You said what you wanted to order")),
    "order.sent": OperationTexts("placed an order", gettext_noop("You placed an order")),
}  # fmt: skip
