"""The pages of group orders: what is offered, how much everyone wants, and who gets what."""

from collections.abc import Iterator
from functools import partial
from typing import Annotated, Any, Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody, RawBody

from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import (
    UnclearAmount,
    format_amount,
    guess_currency,
    list_currencies,
    parse_amount,
)
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.order import messages as told
from folkmoot.features.order import queries
from folkmoot.features.order.articles import MAX_ARTICLES, ArticleInput, ArticleProblem, format_article, parse_articles
from folkmoot.features.order.delivery import OrderedArticle, compute_cost, list_delivery_differences
from folkmoot.features.order.price_list import parse_price_list
from folkmoot.features.order.purchase_messages import FILE_TYPES, build_purchase_file, describe_ordered_packs
from folkmoot.features.order.schemas import ArticleAnswer, OrderAnswer
from folkmoot.features.order.units import add_unit, format_unit
from folkmoot.formats.file_formats.spreadsheets.messages import describe_file_error
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.text_files import parse_whole_number
from folkmoot.support.upload_reading import read_upload
from folkmoot.web import error_messages, hooks
from folkmoot.web.file_errors import refuse_file
from folkmoot.web.hooks import SharedItem
from folkmoot.web.pages.new_ballot_or_proposal import suggest_deadlines
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_PAGE_SIZE: Final = 20
"""The number of orders on one page."""
_MIN_ARTICLES_FOR_SEARCH: Final = 10
"""The lowest number of articles for which the page has a search field."""
_MAX_LIST_BYTES: Final = 1 << 20
"""The maximum size of an uploaded price list, in bytes."""


class ArticlesRequest(msgspec.Struct, frozen=True):
    """The articles of a new order, as someone typed them.

    rows: for each article its name, price, pack size, unit and minimum quantity.
    unit: the currency of prices that do not name one.
    """

    rows: Annotated[list[tuple[str, str, str, str, str]], msgspec.Meta(max_length=10_000)]
    unit: str | None


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the line "Orders" for the council's overview page ("Us"), naming the open group order that closes next."""
    reader = get_reader(visit)
    language = reader.language
    open_orders = [order for order in visit.council.orders.all() if order.sent is None and order.until > reader.now]
    summary = language.gettext("None open")
    if open_orders:
        first = min(open_orders, key=lambda order: (order.until, order.id))
        title = queries.get_order(visit.service, visit.council, first.id).title or ""
        summary = language.join_parts([title, language.until(first.until, reader.now)])
    purpose = language.gettext("Order together, and see who pays what")
    yield SharedItem(5, "orders", language.gettext("Orders"), summary, bool(visit.council.orders.all()), purpose)


@get("/c/{council:str}/orders", sync_to_thread=False)
def show_orders(
    visit: VisitDependency, *, like: FromQuery[str] = "", after: FromQuery[int] = 0, new: FromQuery[bool] = False
) -> Response[str]:
    """Show the list of group orders, or with `new` or `like` the form for a new one.

    like: the id of an earlier order whose articles prefill the form.
    after: how many orders to skip, for paging.
    """
    if new or like:
        return _show_new_order(visit, like)
    offset = max(0, after)
    orders = queries.list_orders(visit.service, visit.council, offset, _PAGE_SIZE + 1)
    return render_page(
        visit,
        "orders.html",
        "us",
        found=orders[:_PAGE_SIZE],
        next=offset + _PAGE_SIZE if len(orders) > _PAGE_SIZE else None,
        stage=partial(told.describe_stage, reader=get_reader(visit)),
    )


def _show_new_order(visit: Visit, like: str) -> Response[str]:
    reader = get_reader(visit)
    deadlines, default_deadline = suggest_deadlines(reader.now, 0, reader.language.zone)
    earlier_id = next((order.id for order in visit.council.orders.all() if format_operation_id(order.id) == like), None)
    earlier = None if earlier_id is None else queries.get_order(visit.service, visit.council, earlier_id)
    unit = earlier.money if earlier else find_usual_currency(visit.council)
    return render_page(
        visit,
        "new_order.html",
        "us",
        again=earlier,
        rows=[ArticleInput("", "")]
        if earlier is None
        else [
            format_article(item.name, item.unit, item.price, item.pack, item.least, earlier.money)
            for item in earlier.articles
        ],
        ends=deadlines,
        usually=default_deadline,
        unit=unit,
        add_unit=add_unit,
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
    details = queries.get_order(visit.service, visit.council, parse_operation_id(order))
    own_part = next((part for part in details.parts if part.who.membership == format_operation_id(visit.me)), None)
    wanted = {} if own_part is None else {index: (minimum, maximum) for index, minimum, maximum in own_part.wants}
    deadlines, default_deadline = suggest_deadlines(reader.now, 0, reader.language.zone)
    return render_page(
        visit,
        "order.html",
        "us",
        it=details,
        when=told.describe_order_deadline(details, reader),
        parts=[part for part in details.parts if part.wants],
        undone=_join_undoable_entries(visit, details),
        counted=partial(told.format_quantity, language=reader.language),
        gone=told.describe_former_members(details, reader.language),
        packs=describe_ordered_packs(details, reader.language),
        no=[part for part in details.parts if part.state in ("no", "gone")],
        lead=told.describe_order(details, reader),
        format_unit=format_unit,
        offered=partial(told.describe_offer, money=details.money, language=reader.language),
        standing=partial(told.describe_demand, language=reader.language),
        goods=lambda part: told.format_goods(details, part, reader.language),
        billed=told.describe_bill_state(details, reader),
        repaid=told.describe_repayments(details, queries.list_open_debts(visit.council, details, visit.me), reader),
        asked=own_part.entry if own_part is not None and own_part.state == "waits" else None,
        part=told.describe_own_part(details, reader),
        objection=told.describe_objection(details, reader),
        refused=own_part.entry if own_part is not None and own_part.state == "no" else None,
        mine=wanted,
        mine_first=sorted(enumerate(details.articles), key=lambda item: item[0] not in wanted),
        many=_MIN_ARTICLES_FOR_SEARCH,
        own=details.by.membership == format_operation_id(visit.me),
        full=told.describe_full_order(details, reader),
        says=" ".join(part.said for part in details.parts if part.wants),
        delivered=_build_delivery_rows(details, reader.language),
        besides=format_amount(details.besides, details.money) if details.besides else "",
        left=[[share.whom, share.amount] for share in details.left],
        money=reader.language.money,
        today=today(reader.now, reader.language.zone).isoformat(),
        ends=[end for end in deadlines if end > details.until],
        usually=default_deadline,
    )


def _join_undoable_entries(visit: Visit, order: OrderAnswer) -> str:
    """Return the ids of the entries for an order's bill, separated by spaces, if the reader can undo the bill.

    A bill can only be undone as a whole, and only until someone has confirmed a share. Empty otherwise.
    """
    entries = [part.entry for part in order.parts if part.entry is not None]
    return " ".join(entries) if all("book.entry" in visit.get_actions(entry).undoable for entry in entries) else ""


def _build_delivery_rows(order: OrderAnswer, language: Language) -> list[_DeliveryRow]:
    """Build the form rows for recording a group order's delivery, one for each article that was ordered.

    A row shows the ordered quantity and price. The delivered quantity and cost are only filled in if they differ.
    """
    rows = []
    for index, article in enumerate(order.articles):
        ordered = article.packs * article.pack
        if ordered:
            regular_cost = compute_cost(OrderedArticle(article.price, article.pack, article.packs), article.pieces)
            rows.append(
                _DeliveryRow(
                    index,
                    article,
                    language.join_parts(
                        [
                            told.format_count(ordered, article, language),
                            language.money(article.price * article.packs, order.money),
                        ]
                    ),
                    str(article.pieces) if article.pieces != ordered else "",
                    format_amount(article.cost, order.money) if article.cost != regular_cost else "",
                )
            )
    return rows


@get("/c/{council:str}/orders/{order:str}/{file:str}", sync_to_thread=False)
def download_purchase_file(visit: VisitDependency, order: FromPath[str], file: FromPath[str]) -> Response[bytes]:
    """Return what to order as a file for the wholesaler: `order.xlsx` or `order.csv`."""
    extension = next((suffix for suffix in FILE_TYPES if file == f"order{suffix}"), None)
    if extension is None:
        raise Refused("unknown-page", "There is no such file. Ask for order.xlsx or order.csv.")
    details = queries.get_order(visit.service, visit.council, parse_operation_id(order))
    headers = {"content-disposition": f'attachment; filename="{file}"'}
    return Response(
        build_purchase_file(details, extension, get_reader(visit).language),
        media_type=FILE_TYPES[extension],
        headers=headers,
    )


@post("/c/{council:str}/orders/{order:str}/came", status_code=200, sync_to_thread=False)
def parse_delivery(visit: VisitDependency, order: FromPath[str], data: JSONBody[DeliveryRequest]) -> Response[Any]:
    """Parse the quantities and costs that someone typed for the delivery of a group order.

    The response has the fields of the operation that records the delivery (`order.came`), or an error message.
    """
    language = get_reader(visit).language
    details = queries.get_order(visit.service, visit.council, parse_operation_id(order))
    delivered = dict[int, tuple[int | None, int | None]]()
    for index, pieces_text, cost_text in zip(data.places, data.pieces, data.costs, strict=False):
        article = details.articles[index] if 0 <= index < len(details.articles) else None
        if article is None:
            continue
        pieces = parse_whole_number(pieces_text) if pieces_text.strip() else article.packs * article.pack
        if pieces is None:
            return _build_refusal(error_messages.describe_refusal("need-amount", language))
        if pieces > article.packs * article.pack:
            return _build_refusal(told.describe_excess_delivery(article, language))
        amount = _parse_order_amount(cost_text, details.money, language) if cost_text.strip() else None
        if isinstance(amount, str):
            return _build_refusal(amount)
        delivered[index] = (pieces, amount)
    extra_costs = _parse_order_amount(data.besides or "0", details.money, language)
    if isinstance(extra_costs, str):
        return _build_refusal(extra_costs)
    ordered = [OrderedArticle(item.price, item.pack, item.packs) for item in details.articles]
    return Response({"came": list_delivery_differences(ordered, delivered), "besides": extra_costs})


@post("/c/{council:str}/orders/articles", status_code=200, sync_to_thread=False)
def parse_offer(visit: VisitDependency, data: JSONBody[ArticlesRequest]) -> Response[Any]:
    """Parse the articles that someone typed for a new group order.

    The response has the currency (`money`) and the `articles`, or an error message.
    """
    result = parse_articles([ArticleInput(*row) for row in data.rows], data.unit)
    if isinstance(result, ArticleProblem):
        return _build_refusal(told.describe_article_problem(result, get_reader(visit).language))
    return Response({"money": result[0], "articles": result[1]})


@post("/c/{council:str}/orders/list", status_code=200, request_max_body_size=_MAX_LIST_BYTES)
async def read_list(visit: VisitDependency, body: RawBody, encoding: FromQuery[str] = UTF8) -> Response[Any]:
    """Parse a wholesaler's price list into rows for the form of a new order, or return an error message.

    body: a spreadsheet file, or cells that were copied from one.
    """
    language = get_reader(visit).language
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            price_list = await read_upload(parse_price_list, body, encoding)
        except Malformed as error:
            return refuse_file(error, describe_file_error(error, language, told.LIST_ERRORS), language)
    if len(price_list.rows) > MAX_ARTICLES:
        return _build_refusal(told.describe_article_problem(ArticleProblem("many"), language))
    unit = find_usual_currency(visit.council) or guess_currency(visit.browser.headers.get("accept-language", ""))
    choices = [
        {
            "words": told.describe_packs(sample, unit, language),
            "rows": choice.rows,
            "left": told.describe_skipped_lines(choice.skipped_lines, language),
        }
        for choice, sample in zip(price_list.choices, price_list.list_samples(), strict=True)
    ]
    return Response(
        {
            "rows": price_list.rows,
            "choices": choices,
            "left": told.describe_skipped_lines(price_list.skipped_lines, language),
        }
    )


@post("/c/{council:str}/orders/amount", status_code=200, sync_to_thread=False)
def parse_typed_amount(visit: VisitDependency, data: JSONBody[AmountRequest]) -> Response[Any]:
    """Parse an amount of money that someone typed for a group order.

    The response has the amount in the currency's smallest coin, such as 1250 for 12.50, or an error message.
    """
    result = _parse_order_amount(data.amount, data.unit, get_reader(visit).language)
    return _build_refusal(result) if isinstance(result, str) else Response({"amount": result})


def _parse_order_amount(text: str, unit: str, language: Language) -> int | str:
    """Parse an amount in the currency of an order.

    Return it in the smallest coin, or a sentence that says why it is invalid.
    """
    parsed = parse_amount(text, unit)
    if isinstance(parsed, UnclearAmount):
        return describe_amount_error(parsed, language)
    return (
        parsed.amount
        if parsed.unit == unit
        else language.gettext("An order uses one currency. Enter all prices in the same one.")
    )


def _build_refusal(message: str) -> Response[Any]:
    return Response({"rule": "amount", "message": message}, status_code=400)


ROUTES = hooks.page_routes.provide(
    [parse_delivery, download_purchase_file, parse_offer, order, show_orders, read_list, parse_typed_amount]
)
