"""The pages of group orders: what is offered, how much everyone wants, and who gets what."""

from collections.abc import Iterator
from functools import partial
from typing import Annotated, Any, Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody, RawBody

from node.accounting.amounts import (
    UnclearAmount,
    find_usual_currency,
    format_amount,
    guess_currency,
    list_currencies,
    parse_amount,
)
from node.api.messages.amounts import describe_amount_error
from node.api.messages.file_errors import describe_file_error
from node.errors import Refused
from node.features import SharedItem
from node.features.order import messages as told
from node.features.order import queries
from node.features.order.articles import MAX_ARTICLES, ArticleProblem, TypedArticle, format_article, parse_articles
from node.features.order.delivery import OrderedArticle, compute_cost, list_delivery_differences
from node.features.order.price_list import parse_price_list
from node.features.order.purchase_messages import FILE_TYPES, build_purchase_file, describe_ordered_packs
from node.features.order.schemas import ArticleAnswer, OrderAnswer
from node.i18n.languages import Language
from node.parsing.dates import today
from node.spreadsheets.text_files import parse_whole_number
from node.web import error_messages
from node.web.pages.new_ballot_or_proposal import suggest_deadlines
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.errors import Malformed
from protocol.ids import format_operation_id, parse_operation_id

_PAGE_SIZE: Final = 20
"""The number of orders on one page."""
_SEARCH_FROM: Final = 10
"""The lowest number of articles for which the page has a search field."""
_SAMPLE_ROWS: Final = 3
"""The number of articles that are shown as examples of how a list can be read."""
_MAX_LIST_BYTES: Final = 1 << 20
"""The maximum size of an uploaded price list, in bytes."""


class ArticlesRequest(msgspec.Struct, frozen=True):
    """The articles of a new order, as someone typed them.

    rows: for each article its name, price, pack size, unit and minimum quantity.
    unit: the currency of prices that do not name one.
    """

    rows: Annotated[list[tuple[str, str, str, str, str]], msgspec.Meta(max_length=10_000)]
    unit: str | None


def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the line "Orders" for the council's overview page ("Us"), naming the open group order that closes next."""
    reader = get_reader(visit)
    language = reader.language
    running = [one for one in visit.council.orders.all() if one.sent is None and one.until > reader.now]
    words = language.gettext("None open")
    if running:
        first = min(running, key=lambda one: (one.until, one.id))
        title = queries.get_order(visit.service, visit.council, first.id).title or ""
        words = language.join_parts([title, language.until(first.until, reader.now)])
    yield SharedItem(5, "orders", language.gettext("Orders"), words, bool(visit.council.orders.all()))


@get("/c/{council:str}/orders", sync_to_thread=False)
def show_orders(visit: VisitDependency, like: FromQuery[str] = "", after: FromQuery[int] = 0) -> Response[str]:
    """Show the list of group orders, and the form for a new one.

    like: the id of an earlier order whose articles prefill the form.
    after: how many orders to skip, for paging.
    """
    reader = get_reader(visit)
    ends, usually = suggest_deadlines(reader.now, 0, reader.language.zone)
    first = max(0, after)
    found = queries.list_orders(visit.service, visit.council, first, _PAGE_SIZE + 1)
    meant = next((one.id for one in visit.council.orders.all() if format_operation_id(one.id) == like), None)
    again = None if meant is None else queries.get_order(visit.service, visit.council, meant)
    unit = again.money if again else find_usual_currency(visit.council)
    return render_page(
        visit,
        "orders.html",
        "us",
        found=found[:_PAGE_SIZE],
        next=first + _PAGE_SIZE if len(found) > _PAGE_SIZE else None,
        when=partial(told.describe_order_deadline, reader=reader),
        again=again,
        rows=[TypedArticle("", "")]
        if again is None
        else [
            format_article(one.name, one.unit, one.price, one.pack, one.least, again.money) for one in again.articles
        ],
        ends=ends,
        usually=usually,
        unit=unit,
        currencies=[] if unit else list_currencies(reader.language.code),
        usual=guess_currency(visit.browser.headers.get("accept-language", "")),
    )


class AmountRequest(msgspec.Struct, frozen=True):
    """An amount as someone typed it, and the currency of the order."""

    amount: Annotated[str, msgspec.Meta(max_length=40)]
    unit: str


class DeliveryRequest(msgspec.Struct, frozen=True):
    """The delivery of an order, as someone typed it.

    places: the indexes of the articles.
    pieces, costs: how many of each arrived, and their total price, empty if as ordered.
    besides: extra costs, such as for the delivery.
    """

    places: Annotated[list[int], msgspec.Meta(max_length=100)]
    pieces: Annotated[list[str], msgspec.Meta(max_length=100)]
    costs: Annotated[list[Annotated[str, msgspec.Meta(max_length=40)]], msgspec.Meta(max_length=100)]
    besides: Annotated[str, msgspec.Meta(max_length=40)]


class _DeliveryRow(NamedTuple):
    """A row of the form for recording the delivery of a group order.

    place: the article's index in the order.
    it: the article.
    ordered: the ordered quantity and its price, as text.
    pieces, cost: how many arrived, and their total price; empty if as ordered.
    """

    place: int
    it: ArticleAnswer
    ordered: str
    pieces: str
    cost: str


@get("/c/{council:str}/orders/{order:str}", sync_to_thread=False)
def order(visit: VisitDependency, order: FromPath[str]) -> Response[str]:
    """Show the page of one group order: its articles, who wants how much and, later, the delivery and the bill."""
    reader = get_reader(visit)
    it = queries.get_order(visit.service, visit.council, parse_operation_id(order))
    mine = next((one for one in it.parts if one.who.membership == format_operation_id(visit.me)), None)
    wanted = {} if mine is None else {place: (few, most) for place, few, most in mine.wants}
    ends, usually = suggest_deadlines(reader.now, 0, reader.language.zone)
    return render_page(
        visit,
        "order.html",
        "us",
        it=it,
        when=told.describe_order_deadline(it, reader),
        parts=[one for one in it.parts if one.wants],
        undone=_join_undoable_entries(visit, it),
        counted=partial(told.format_quantity, language=reader.language),
        gone=told.describe_former_members(it, reader.language),
        packs=describe_ordered_packs(it, reader.language),
        no=[one for one in it.parts if one.state in ("no", "gone")],
        lead=told.describe_order(it, reader),
        offered=partial(told.describe_offer, money=it.money, language=reader.language),
        standing=partial(told.describe_demand, language=reader.language),
        goods=lambda part: told.format_goods(it, part, reader.language),
        billed=told.describe_bill_state(it, reader),
        asked=mine.entry if mine is not None and mine.state == "waits" else None,
        part=told.describe_own_part(it, reader),
        objection=told.describe_objection(it, reader),
        refused=mine.entry if mine is not None and mine.state == "no" else None,
        mine=wanted,
        mine_first=sorted(enumerate(it.articles), key=lambda one: one[0] not in wanted),
        many=_SEARCH_FROM,
        own=it.by.membership == format_operation_id(visit.me),
        full=told.describe_full_order(it, reader),
        says=" ".join(one.said for one in it.parts if one.wants),
        delivered=_build_delivery_rows(it, reader.language),
        besides=format_amount(it.besides, it.money) if it.besides else "",
        left=[[one.whom, one.amount] for one in it.left],
        money=reader.language.money,
        today=today(reader.now, reader.language.zone).isoformat(),
        ends=ends,
        usually=usually,
    )


def _join_undoable_entries(visit: Visit, order: OrderAnswer) -> str:
    """Return the ids of the entries for an order's bill, separated by spaces, if the reader can undo the bill.

    A bill can only be undone as a whole, and only until someone has confirmed a share. Empty otherwise.
    """
    written = [one.entry for one in order.parts if one.entry is not None]
    return " ".join(written) if all("book.entry" in visit.get_actions(one).undoable for one in written) else ""


def _build_delivery_rows(it: OrderAnswer, language: Language) -> list[_DeliveryRow]:
    """Return the articles that were ordered, with what arrived if that is different."""
    rows = []
    for place, one in enumerate(it.articles):
        ordered = one.packs * one.pack
        if ordered:
            usually = compute_cost(OrderedArticle(one.price, one.pack, one.packs), one.pieces)
            rows.append(
                _DeliveryRow(
                    place,
                    one,
                    language.join_parts(
                        [
                            f"{language.number(ordered)} {one.unit}".rstrip(),
                            language.money(one.price * one.packs, it.money),
                        ]
                    ),
                    str(one.pieces) if one.pieces != ordered else "",
                    format_amount(one.cost, it.money) if one.cost != usually else "",
                )
            )
    return rows


@get("/c/{council:str}/orders/{order:str}/{file:str}", sync_to_thread=False)
def download_purchase_file(visit: VisitDependency, order: FromPath[str], file: FromPath[str]) -> Response[bytes]:
    """Return what to order as a file for the wholesaler: `order.xlsx` or `order.csv`."""
    ending = next((one for one in FILE_TYPES if file == f"order{one}"), None)
    if ending is None:
        raise Refused("unknown-page", "There is no such file. Ask for order.xlsx or order.csv.")
    it = queries.get_order(visit.service, visit.council, parse_operation_id(order))
    headers = {"content-disposition": f'attachment; filename="{file}"'}
    return Response(
        build_purchase_file(it, ending, get_reader(visit).language), media_type=FILE_TYPES[ending], headers=headers
    )


@post("/c/{council:str}/orders/{order:str}/came", status_code=200, sync_to_thread=False)
def parse_delivery(visit: VisitDependency, order: FromPath[str], data: JSONBody[DeliveryRequest]) -> Response[Any]:
    """Parse the quantities and costs that someone typed for the delivery of a group order.

    The response has the fields of the operation that records the delivery (`order.came`), or an error message.
    """
    language = get_reader(visit).language
    it = queries.get_order(visit.service, visit.council, parse_operation_id(order))
    said = dict[int, tuple[int | None, int | None]]()
    for place, typed, costs in zip(data.places, data.pieces, data.costs, strict=False):
        one = it.articles[place] if 0 <= place < len(it.articles) else None
        if one is None:
            continue
        pieces = parse_whole_number(typed) if typed.strip() else one.packs * one.pack
        if pieces is None:
            return _build_refusal(error_messages.describe_refusal("need-amount", language))
        if pieces > one.packs * one.pack:
            return _build_refusal(told.describe_excess_delivery(one, language))
        amount = _parse_order_amount(costs, it.money, language) if costs.strip() else None
        if isinstance(amount, str):
            return _build_refusal(amount)
        said[place] = (pieces, amount)
    besides = _parse_order_amount(data.besides or "0", it.money, language)
    if isinstance(besides, str):
        return _build_refusal(besides)
    ordered = [OrderedArticle(one.price, one.pack, one.packs) for one in it.articles]
    return Response({"came": list_delivery_differences(ordered, said), "besides": besides})


@post("/c/{council:str}/orders/articles", status_code=200, sync_to_thread=False)
def parse_offer(visit: VisitDependency, data: JSONBody[ArticlesRequest]) -> Response[Any]:
    """Parse the articles that someone typed for a new group order.

    The response has the currency (`money`) and the `articles`, or an error message.
    """
    found = parse_articles([TypedArticle(*row) for row in data.rows], data.unit)
    if isinstance(found, ArticleProblem):
        return _build_refusal(told.describe_article_problem(found, get_reader(visit).language))
    return Response({"money": found[0], "articles": found[1]})


@post("/c/{council:str}/orders/list", status_code=200, request_max_body_size=_MAX_LIST_BYTES, sync_to_thread=True)
def read_list(visit: VisitDependency, body: RawBody) -> Response[Any]:
    """Parse a wholesaler's price list into rows for the form of a new order, or return an error message.

    body: a spreadsheet file, or cells that were copied from one.
    """
    language = get_reader(visit).language
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            found = parse_price_list(body)
        except Malformed as fault:
            return _build_refusal(describe_file_error(fault, language, told.LIST_ERRORS))
    if len(found.rows) > MAX_ARTICLES:
        return _build_refusal(told.describe_article_problem(ArticleProblem("many"), language))
    unit = find_usual_currency(visit.council) or guess_currency(visit.browser.headers.get("accept-language", ""))
    choices = [
        {"words": told.describe_packs(one.rows[:_SAMPLE_ROWS], unit, language), "rows": one.rows}
        for one in found.choices
    ]
    return Response(
        {"rows": found.rows, "choices": choices, "left": told.describe_skipped_lines(found.skipped_lines, language)}
    )


@post("/c/{council:str}/orders/amount", status_code=200, sync_to_thread=False)
def parse_typed_amount(visit: VisitDependency, data: JSONBody[AmountRequest]) -> Response[Any]:
    """Parse an amount of money that someone typed for a group order.

    The response has the amount in the currency's smallest coin, such as 1250 for 12.50, or an error message.
    """
    found = _parse_order_amount(data.amount, data.unit, get_reader(visit).language)
    return _build_refusal(found) if isinstance(found, str) else Response({"amount": found})


def _parse_order_amount(typed: str, unit: str, language: Language) -> int | str:
    """Parse an amount in the currency of an order.

    Return it in the smallest coin, or a sentence that says why it is invalid.
    """
    found = parse_amount(typed, unit)
    if isinstance(found, UnclearAmount):
        return describe_amount_error(found, language)
    return (
        found.amount
        if found.unit == unit
        else language.gettext("An order uses one currency. Enter all prices in the same one.")
    )


def _build_refusal(why: str) -> Response[Any]:
    return Response({"rule": "amount", "message": why}, status_code=400)


ROUTES = [parse_delivery, download_purchase_file, parse_offer, order, show_orders, read_list, parse_typed_amount]
