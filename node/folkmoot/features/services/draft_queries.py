"""Plan the texts and ballots of a service, for pages and programs alike."""

from datetime import date
from typing import Any

import msgspec

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import Money, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.services.assessment_queries import MAX_POOL, build_draw
from folkmoot.features.services.provider_queries import list_providers
from folkmoot.features.services.queries import find_terms_in_force, list_service_ids, list_warnings, read_terms
from folkmoot.features.services.renewal_queries import add_period, infer_period, read_history
from folkmoot.features.services.schemas import ServiceAnswer, ServiceAsked, ServiceDraft
from folkmoot.features.services.terms import (
    LABELS,
    MAX_NAME,
    Terms,
    build_question,
    format_terms,
    parse_review,
    parse_terms,
    to_line,
)
from folkmoot.formats.i18n.languages import Language, load_language
from folkmoot.formats.parsing.dates import parse_named_day, today
from folkmoot.formats.texts.invisible import reveal_controls
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def get_base(service: CouncilSource, council: Council, proposal: str) -> tuple[bytes, Terms]:
    """Return the last adopted version of a service, with its terms. Raise `Refused` if it has none."""
    adopted = council.head.adopted.get(parse_operation_id(proposal))
    if adopted is None or (terms := read_terms(service, council, adopted.version)) is None:
        raise Refused("unknown-service", "That is not the id of an adopted text that commissions a service.")
    return adopted.version, terms


def find_title(service: CouncilSource, council: Council, version: bytes) -> str:
    """Return the title of a version of a service. Empty if it is not available."""
    record = council.discussion.proposals[council.discussion.proposal_of[version]]
    return proposal_title(service, council, record, record.versions[version]) or ""


def draft_text(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    asked: ServiceAsked,
    currency: str | None = None,
    title: str = "",
) -> ServiceDraft:
    """Return the text that commissions, changes, renews or ends a service. Raise `Refused` for unusable terms.

    currency: the one to assume if neither the amount, the service nor the accounts have one.
    title: the one that is proposed with the text, if any. Assessors by lot are named after it.
    """
    gettext = names.language.gettext
    day = today(service.clock(), names.language.zone)
    base, old = (b"", None) if asked.proposal is None else get_base(service, council, asked.proposal)
    if old is None:
        code = asked.language if asked.language in LABELS else "en"
        books = load_language(code).gettext("The provider shows us its accounts for this service.")
        terms = Terms("", Money(0, ""), (), day, "", language=code, rest=books)
    else:
        terms = old
        title = title or find_title(service, council, base)
        if asked.action == "renew":
            history = read_history(service, council, base, old, day)
            terms = add_period(history, infer_period(history), day)
        terms = terms._replace(is_ended=asked.action == "end")
    if asked.provider is not None:
        terms = terms._replace(provider=to_line(asked.provider))
    if asked.promises is not None:
        terms = terms._replace(promises=tuple(filter(None, map(to_line, asked.promises))))
    if asked.amount is not None or old is None:
        money = parse_amount(asked.amount or "", terms.money.unit or find_usual_currency(council) or currency)
        if not isinstance(money, Money):
            raise Refused("service-amount", describe_amount_error(money, names.language))
        terms = terms._replace(money=money)
    if asked.review is not None or old is None:
        review = _parse_typed_review(asked.review or "", service.clock(), names.language)
        if review < day and review != terms.review:
            raise Refused("service-review", gettext("Choose a review date that is not in the past."))
        terms = terms._replace(review=review)
    if asked.lot and not asked.committee and asked.lot <= len(council.head.members) <= MAX_POOL:
        name = terms.committee if terms.lot else _name_committee(service, council, title, terms.language)
        terms = terms._replace(lot=asked.lot, committee=name)
    elif asked.lot or asked.committee is not None or old is None:
        if asked.lot or asked.committee is None or asked.committee not in council.head.committees:
            raise Refused(
                "service-assessors", gettext("Choose one of our committees, or a lot among at most 100 members.")
            )
        terms = terms._replace(lot=0, committee=asked.committee)
    if parse_terms(format_terms(terms)) != terms:
        raise Refused(
            "service-terms",
            gettext("Enter a provider and one to five different promises, each with up to 200 visible characters."),
        )
    if terms == old:
        raise Refused("service-idle", gettext("This would not change anything."))
    replaces = format_operation_id(base) if base else None
    return ServiceDraft(format_terms(terms), replaces, list_warnings(council, names, b"", terms))


def _parse_typed_review(text: str, now: int, language: Language) -> date:
    """Return the day that someone typed, if a text can state it. Raise `Refused` otherwise."""
    try:
        review = parse_review(parse_named_day(text, now).isoformat())
    except Refused:
        review = None
    if review is None:
        problem = language.gettext("“%(typed)s” is not a clear date. Write it like 2027-03-01.", typed=text)
        raise Refused("service-review", problem)
    return review


def _name_committee(service: CouncilSource, council: Council, title: str, language: str) -> str:
    """Return a name for the people drawn for the service `title` that no committee and no other service uses."""
    others = (find_terms_in_force(service, council, id) for id in list_service_ids(service, council))
    taken = {*council.head.committees, *(one.committee for one in others if one)}
    word = load_language(language).gettext("Assessors")
    title = to_line(title)
    name = f"{word} · {title}"[: MAX_NAME - 5].strip() if title and reveal_controls(title) == title else word
    if name not in taken:
        return name
    number = 2
    while f"{name} {number}" in taken:
        number += 1
    return f"{name} {number}"


def draft_vote(
    service: CouncilSource, council: Council, names: PeopleNames, it: ServiceAnswer
) -> tuple[str, dict[str, Any]]:
    """Return the title of the draw or the assessment that comes next, and its fields of `ballot.open` except `pins`."""
    terms = find_terms_in_force(service, council, parse_operation_id(it.proposal))
    assert terms is not None
    assert it.terms is not None
    gettext = load_language(terms.language).gettext
    title = (it.title or terms.provider)[:150]
    if it.step != "draw":
        fields = {"question": msgspec.to_builtins(build_question(terms)), "committee": terms.committee}
        return f"{gettext('Assessment')}: {title}", fields
    pool = sorted(council.head.members)
    options = [to_line(names.person(who).name[:150]) for who in pool]
    if len(set(filter(None, options))) < len(options):
        options = [f"{number}. {name}" for number, name in enumerate(options, 1)]
    providers = list_providers(council, names, parse_operation_id(it.terms.version), terms)
    # If everyone provides the service, someone still has to assess it.
    left_out = set() if providers.issuperset(pool) else providers.intersection(pool)
    question = build_draw(options, pool, left_out, terms.lot)
    return f"{gettext('Assessors')}: {title}", {"question": msgspec.to_builtins(question)}
