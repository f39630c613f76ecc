"""Sentences about group orders: who gets what, how full a pack is, and the state of the bill."""

from collections.abc import Iterable, Sequence
from typing import Final

from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.silent_entries_messages import describe_objection_time, describe_unconfirmed
from folkmoot.features.money.messages import describe_missing_confirmations, describe_waiting_repayment
from folkmoot.features.money.schemas import OwedAnswer
from folkmoot.features.order.articles import MAX_ARTICLES, MAX_PIECES, ArticleInput, ArticleProblem, parse_articles
from folkmoot.features.order.schemas import ArticleAnswer, OrderAnswer, PartAnswer
from folkmoot.features.order.units import add_unit
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader, capitalize
from folkmoot_protocol.council.operations.orders import MAX_ORDER_PEOPLE

TOO_LATE: Final = gettext_noop("Your last change came too late. Ask %(name)s if anything is left.")

_MAX_LINES: Final = 10


def format_count(number: int, article: ArticleAnswer, language: Language) -> str:
    """Format a number of pieces in the article's unit, such as `7 kg`."""
    return add_unit(language.number(number), article.unit)


def format_quantity(number: int, article: ArticleAnswer, language: Language) -> str:
    """Format a quantity, such as `7 kg Flour`, or `2 Jam` for an article without a unit."""
    return f"{format_count(number, article, language)} {article.name}"


def describe_offer(article: ArticleAnswer, money: str, language: Language) -> str:
    """Describe an article's price and pack size, and the supplier's minimum quantity: `€7.74 for 6 kg, at least 12 kg`.

    money: the currency of the order.
    """
    values = {"price": language.money(article.price, money), "pack": format_count(article.pack, article, language)}
    price = (
        language.gettext("%(price)s for %(pack)s", **values) if article.pack > 1 or article.unit else values["price"]
    )
    if not article.least:
        return price
    least = language.gettext("at least %(number)s", number=format_count(article.least, article, language))
    return language.join_parts([price, least])


def describe_packs(rows: Iterable[ArticleInput], currency: str | None, language: Language) -> list[str]:
    """Describe what one pack of each article contains and costs.

    An example is `Oats: 1 pack = 3 kg, €7.74`. Unclear rows are returned as they were typed.
    """
    descriptions = list[str]()
    for row in rows:
        parsed = parse_articles([row], currency)
        if isinstance(parsed, ArticleProblem):
            descriptions.append(language.join_parts([row.name, row.price]))
            continue
        unit, ((name, counted_in, price, pack, _),) = parsed
        pack_size = add_unit(language.number(pack), counted_in)
        descriptions.append(
            language.gettext(
                "%(name)s: 1 pack = %(pack)s, %(price)s", name=name, pack=pack_size, price=language.money(price, unit)
            )
        )
    return descriptions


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


def describe_article_problem(problem: ArticleProblem, language: Language) -> str:
    """Describe why an article cannot be offered as it was typed, and what to write instead."""
    max_pieces = language.number(MAX_PIECES)
    match problem.rule:
        case "none":
            return language.gettext("Enter what people can order, and what it costs.")
        case "many":
            return language.gettext(
                "An order can have up to %(number)s items. Split this one in two.", number=language.number(MAX_ARTICLES)
            )
        case "twice":
            reason = language.gettext("This is listed twice. Give each item its own name.")
        case "money":
            reason = language.gettext("An order uses one currency. Enter all prices in the same one.")
        case "pack":
            reason = language.gettext(
                "A pack has 1 to %(most)s whole pieces. For any other size, enter 1, with a unit such as “2.5 kg”.",
                most=max_pieces,
            )
        case "least":
            reason = language.gettext("The minimum has to be a whole number, up to %(most)s.", most=max_pieces)
        case "price" if problem.price is not None:
            reason = describe_amount_error(problem.price, language)
        case _:
            reason = language.gettext("This is too long. Make it shorter.")
    return language.gettext("%(name)s: %(words)s", name=problem.name, words=reason)


def describe_full_order(order: OrderAnswer, reader: Reader) -> str:
    """Say that the reader cannot join a group order because `MAX_ORDER_PEOPLE` others have. Empty if fewer have."""
    language = reader.language
    others = [part for part in order.parts if part.wants and part.who.membership != reader.me]
    if len(others) < MAX_ORDER_PEOPLE:
        return ""
    people = language.number(MAX_ORDER_PEOPLE)
    return language.gettext("This order is full: %(people)s people have joined. Open another one.", people=people)


def describe_demand(article: ArticleAnswer, language: Language) -> str:
    """Describe the demand for an article in a group order, such as `7 kg wanted, 6 kg ordered`.

    The text adds how many pieces arrived if that differs, or how many more must be wanted so that everyone gets theirs.
    """
    wanted = format_count(article.wanted, article, language)
    ordered = format_count(article.packs * article.pack, article, language)
    summary = language.gettext("%(wanted)s wanted, %(ordered)s ordered", wanted=wanted, ordered=ordered)
    if article.pieces != article.packs * article.pack:
        return f"{summary}. " + language.gettext(
            "%(number)s arrived.", number=format_count(article.pieces, article, language)
        )
    if not article.missing:
        return summary
    number = format_count(article.missing, article, language)
    return f"{summary}. " + language.gettext(
        "If someone takes %(number)s more, there is enough for everyone.", number=number
    )


def format_goods(order: OrderAnswer, part: PartAnswer, language: Language) -> str:
    """List the goods that one person (`part`) gets from a group order: `7 kg Flour, 2 l Oil`, or `Nothing`."""
    quantities = [
        format_quantity(number, article, language)
        for article, number in zip(order.articles, part.gets, strict=True)
        if number
    ]
    return language.join_parts(quantities) if quantities else language.gettext("Nothing")


def describe_order(order: OrderAnswer, reader: Reader) -> str:
    """Say who is placing, has placed or has cancelled a group order (a purchase that several members make together).

    Once it is placed, add what the reader gets: `Ana has placed the order. You get 7 kg Flour for €9.00.`
    """
    language = reader.language
    is_organizer = order.by.membership == reader.me
    if order.back:
        if not order.sent:
            return language.gettext(
                "%(name)s has left, so this will not be ordered. Someone else can offer the same again.",
                name=order.by.name,
            )
        return (
            language.gettext("You cancelled this order.")
            if is_organizer
            else language.gettext("%(name)s cancelled this order.", name=order.by.name)
        )
    if not order.sent:
        return (
            language.gettext("You are ordering this.")
            if is_organizer
            else language.gettext("%(name)s is ordering this.", name=order.by.name)
        )
    status = (
        language.gettext("You have placed the order.")
        if is_organizer
        else language.gettext("%(name)s has placed the order.", name=order.by.name)
    )
    part = next((one for one in order.parts if one.who.membership == reader.me), None)
    is_late = order.late and not is_organizer and reader.me in order.late
    if is_late:
        status = f"{status} " + language.gettext(TOO_LATE, name=order.by.name)
    if part is None or not part.wants:
        if is_organizer or is_late or order.by_left:
            return status
        hint = language.gettext("You did not ask for anything. Ask %(name)s if anything is left.", name=order.by.name)
        return f"{status} {hint}"
    share_text = language.gettext("You get nothing.")
    if any(part.gets):
        amount = language.money(part.pays, order.money)
        share_text = language.gettext(
            "You get %(goods)s for %(amount)s.", goods=format_goods(order, part, language), amount=amount
        )
        if order.by_left and part.entry is None and part.pays:
            share_text = f"{share_text} " + language.gettext(
                "%(name)s left before recording who pays what. Pay them your share yourself.", name=order.by.name
            )
    return f"{status} {share_text}"


def describe_former_members(order: OrderAnswer, language: Language) -> str:
    """Name the people who joined a group order and then left the council, and say what happens to their share.

    Returns an empty string if there are none, or if the order will not be placed.
    """
    if not order.gone or order.back:
        return ""
    if order.sent:
        return language.gettext(
            "%(names)s left after the order was placed. No one can ask them for their share: it stays with %(name)s until someone else takes it.",
            names=language.format_list(order.gone),
            name=order.by.name,
        )
    return language.gettext(
        "%(names)s left. What they wanted will not be ordered.", names=language.format_list(order.gone)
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


def describe_stage(order: OrderAnswer, reader: Reader) -> str:
    """Say in a few words how far a group order has come, for a list of orders."""
    language = reader.language
    if order.back:
        return language.gettext("This will not be ordered.")
    if not order.sent:
        return describe_order_deadline(order, reader)
    if any(part.entry is not None for part in order.parts):
        return language.gettext("The bill has been split: %(amount)s.", amount=language.money(order.whole, order.money))
    return language.gettext("Ordered.")


def describe_repayments(order: OrderAnswer, debts: Sequence[OwedAnswer], reader: Reader) -> list[str]:
    """Say who still owes money to an order's organizer, whose repayment waits for a confirmation, and who owes nothing.

    debts: the result of `list_open_debts`. A repayment names no order, so these are whole debts.
    """
    language = reader.language
    if not debts:
        return []
    sentences = [describe_waiting_repayment(debt, reader) for debt in debts if debt.given]
    owing = [
        (debt.who.name, language.money(debt.amount - debt.given, debt.unit))
        for debt in debts
        if debt.amount > debt.given
    ]
    even = [debt.who.name for debt in debts if not debt.amount]
    if order.by.membership != reader.me:
        for _, money in owing:
            sentences.append(
                language.gettext("In total, you still owe %(name)s %(amount)s.", name=order.by.name, amount=money)
            )
        if even:
            sentences.append(language.gettext("You owe %(name)s nothing now.", name=order.by.name))
        return sentences
    if owing:
        names = language.format_list([f"{name} ({money})" for name, money in owing])
        sentences.append(language.gettext("Still owed to you, for this and anything else: %(names)s.", names=names))
    if even:
        names = language.format_list(even)
        sentences.append(language.gettext("You are owed nothing more by %(names)s.", names=names))
    return sentences


def describe_own_part(order: OrderAnswer, reader: Reader) -> str:
    """Describe the reader's share of the bill for a group order: `Ana paid €40.00. Your share is €12.00.`

    The reader is asked to confirm this share. Empty if they have none.
    """
    language = reader.language
    part = next((one for one in order.parts if one.who.membership == reader.me), None)
    if part is None:
        return ""
    paid = language.money(order.whole, order.money)
    amount = language.money(part.pays, order.money)
    return language.gettext(
        "%(name)s paid %(paid)s. Your share is %(amount)s.", name=order.by.name, paid=paid, amount=amount
    )


def describe_objection(order: OrderAnswer, reader: Reader) -> str:
    """Describe the deadline until which the reader can object to their share of a group order's bill.

    Returns an empty string if there is no such deadline, for example because they have to confirm the share.
    """
    own_part = next((part for part in order.parts if part.who.membership == reader.me), None)
    silence = None if own_part is None or own_part.state != "waits" else own_part.silence
    return "" if own_part is None or silence is None else describe_objection_time(silence, own_part.who, reader)


def describe_bill_state(order: OrderAnswer, reader: Reader) -> list[str]:
    """Return sentences on a group order's bill: its total, who has yet to confirm their share, and who disputes it.

    Empty until the bill has been split among the people who ordered.
    """
    language = reader.language
    if order.bill is None or all(part.entry is None for part in order.parts):
        return []
    sentences = [
        language.gettext("The bill has been split: %(amount)s.", amount=language.money(order.whole, order.money))
    ]
    others = [part for part in order.parts if part.who.membership != reader.me]
    unconfirmed = [part for part in others if part.state == "waits"]
    if names := [part.who.name for part in unconfirmed if part.silence is None]:
        sentences.append(describe_missing_confirmations(names, language))
    sentences += dict.fromkeys(
        describe_objection_time(part.silence, part.who, reader) for part in unconfirmed if part.silence is not None
    )
    sentences.append(
        describe_unconfirmed([part.who for part in others if part.state == "counts" and part.silence], reader)
    )
    return [
        *filter(None, sentences),
        *(
            language.gettext("%(name)s says this was wrong.", name=name)
            for name in _list_names_by_state(order, "no", reader)
        ),
        *(
            language.gettext("%(name)s has left and can no longer confirm this.", name=name)
            for name in _list_names_by_state(order, "gone", reader)
        ),
    ]


def _list_names_by_state(order: OrderAnswer, state: str, reader: Reader) -> Sequence[str]:
    return [part.who.name for part in order.parts if part.state == state and part.who.membership != reader.me]


LIST_ERRORS: Final = {
    "orders.articles": gettext_noop(
        "No row has a name and a price. Put the headings “what” and “price” above these columns."
    ),
    "orders.headings": gettext_noop("%(cell)s: unknown heading. Use “what”, “price” and “pack” above these columns."),
}
"""The rule that a list of articles broke -> the message to the person who entered the list."""
SIGNED: Final = hooks.operation_texts.provide({
    "order.came": OperationTexts("recorded what arrived from an order", gettext_noop("You recorded what arrived from an order")),
    "order.longer": OperationTexts("kept an order open for longer", gettext_noop("You kept an order open for longer")),
    "order.open": OperationTexts("opened an order", gettext_noop("You opened an order")),
    "order.say": OperationTexts("said what they want to order", gettext_noop("You said what you wanted to order")),
    "order.sent": OperationTexts("placed an order", gettext_noop("You placed an order")),
})  # fmt: skip
