"""Name the effects that wait for member councils. The words come from the signed effect, never from a ballot's title.

Members of several councils read them, so they name the deciding council.
"""

from collections.abc import Mapping
from typing import Any, NamedTuple

import msgspec

from folkmoot.engine.councils.relayed_words import (
    format_relay_title,
    is_relay,
    list_relayed_ballots,
    read_relayed_words,
)
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.effect_sheet import EffectSheet, read_sheet
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    format_version_title,
    load_title,
    proposal_title,
)
from folkmoot.views.messages.federation.answer_title import (
    find_answered_question,
    has_standard_words,
    read_tier_instruction,
)
from folkmoot.views.messages.federation.instructed_answers import describe_instructed_answer
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.federation.sheet_formats import SheetFormats
from folkmoot.views.messages.motions.frozen_wording import SHEET_TITLES, get_variant
from folkmoot.views.messages.motions.skipped_delegates import list_skipped
from folkmoot.views.messages.people import PeopleNames, find_name_at_home
from folkmoot.views.messages.phrases import format_one_line
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.waiting_effects import compute_subject
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import (
    Admit,
    Adopt,
    CharterChange,
    Effect,
    Erase,
    Rekey,
    Remove,
    SetShares,
    TellersChange,
)
from folkmoot_protocol.council.operations.seats import Believe, Instruct, Mandated, SeatChild, Suspend
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.light_client.instruction import apply_instruction


class AskedEffect(NamedTuple):
    """The effect that a ballot asks about.

    is_copy: whether the sheet came with the ballot, so that this node could only compare it with the ballot's subject.
    source: the deciding council and its motion or certificate, if its log can say more than the sheet.
    whole: with `source`, the sheet with the effect as it was signed, including delegates who are passed over.
    """

    sheet: EffectSheet
    is_copy: bool = False
    source: tuple[CouncilSource, Council, bytes | None] | None = None
    whole: EffectSheet | None = None


def fill_in(template: str, sheet: EffectSheet, language: Language) -> str:
    """Translate a sentence, and fill in a sheet's `name`, `names`, `council`, `parent`, `matter` and `answer`."""
    names = sheet.names or [language.gettext("someone")]
    text = language.gettext(
        template,
        name=names[0],
        names=language.format_list(names),
        council=sheet.council,
        parent=sheet.parent,
        matter=getattr(sheet.effect, "matter", ""),
        answer=sheet.answer,
    )
    return collapse_spaces(text)


def format_effect_title(sheet: EffectSheet, language: Language) -> str:
    """Return the title of a waiting effect, such as `Let Hill join Valley`."""
    if language.is_precise:
        return fill_in(SHEET_TITLES[get_variant(sheet.effect.data())], sheet, language)
    return SheetFormats(sheet, language).word_title(sheet.council)


def quote_effect(service: CouncilSource, council: Council, effect: Mapping[str, Any]) -> str:
    """Return the title of a council's waiting effect in quotation marks. effect: as plain data."""
    language = audience_language(service)
    return language.gettext("“%(title)s”", title=format_effect_title(build_sheet(service, council, effect), language))


def describe_title_within(service: CouncilSource, council: Council, ballot: Ballot) -> str | None:
    """Return `describe_ballot_title` for a sentence that names the ballot's council anyway."""
    language = audience_language(service)
    asked = None if language.is_precise or is_relay(ballot) else find_asked_effect(service, council, ballot)
    if asked is None:
        return describe_ballot_title(service, council, ballot)
    return SheetFormats(asked.sheet, language).word_title()


def describe_ballot_title(service: CouncilSource, council: Council, ballot: Ballot) -> str | None:
    """Return the title of the effect that a ballot asks about, or else its opener's title, if that is here.

    On the pages, the title of the text that it would adopt or replace comes first, unless the opener's contains it.
    Commands and programs find a ballot by the opener's title, so they get that alone. The standard title of a ballot
    on a question from above is replaced by the subject of that question.
    """
    asked = find_asked_effect(service, council, ballot)
    language = audience_language(service)
    if (above := find_answered_question(service, ballot)) and has_standard_words(service, council, ballot):
        parent = service.councils[above.council]
        words = read_relayed_words(service, above)
        is_text = find_asked_effect(service, parent, above) is None
        about = words.title if is_text else describe_ballot_title(service, parent, above)
        asker = language.gettext("%(name)s asks us", name=format_one_line(words.origin or parent.charter.name))
        return f"{asker}: {about}" if about else asker
    # In a command, the title of the original question must not match the ballots on its answers.
    tier = None if language.is_precise else read_tier_instruction(service, council, ballot)
    if tier is not None and (vote := _find_parent_ballot(service, tier)) and vote[0].charter.visibility != "members":
        return format_effect_title(build_sheet(service, council, tier.data()), language)
    if asked is None and is_relay(ballot) and ballot.opener is None:
        return format_relay_title(read_relayed_words(service, ballot))
    if asked is None:
        own = load_title(service, council, ballot.id, ballot.body.title)
        text = None if language.is_precise else _find_text_title(service, council, ballot)
        return f"{text}: {own}" if own and text and text.casefold() not in own.casefold() else own
    title = format_effect_title(asked.sheet, language)
    return f"Do we endorse '{title}'?" if language.is_precise else title


def _find_text_title(service: CouncilSource, council: Council, ballot: Ballot) -> str | None:
    effect = read_effect(ballot.body.effect) if ballot.adopts else None
    if not isinstance(effect, Adopt) or (proposal := council.discussion.proposals.get(effect.proposal)) is None:
        return None
    version = None if council.withdrawn(proposal.id) else proposal.versions.get(effect.replaces or effect.version)
    return None if version is None else proposal_title(service, council, proposal, version)


def find_asked_effect(service: CouncilSource, council: Council, ballot: Ballot) -> AskedEffect | None:
    """Return the effect or charter that a ballot asks the member councils about. None for other ballots."""
    if not ballot.endorsing:
        return None
    if is_relay(ballot):
        words = read_relayed_words(service, ballot)
        if words.dropped_by is not None:
            return None
        source = words.copy or list_relayed_ballots(service.councils, ballot)[-1]
        return (_read_copy if words.copy else find_asked_effect)(service, service.councils[source.council], source)
    referral = find_referral(council, ballot.body.endorses, ballot.epoch)
    if referral is None:
        return None
    own = build_asked_effect(service, council, referral.effect, referral.reason)
    if (
        ballot.opener is None
        and isinstance(own.sheet.effect, Instruct)
        and _find_parent_ballot(service, own.sheet.effect) is None
    ):
        return _read_copy(service, council, ballot) or own
    return own


def _read_copy(service: CouncilSource, council: Council, ballot: Ballot) -> AskedEffect | None:
    """Return the sheet that is attached to a ballot, or None."""
    text = attachment_text(service, council, ballot.id, ballot.body.text)
    sheet = read_sheet(text or "", ballot.body.endorses)
    if sheet is not None and isinstance(sheet.effect, Mandated):
        claimed = zip(sheet.effect.delegates, sheet.names, strict=False)
        names = [find_name_at_home(service, one.person) or name for one, name in claimed]
        sheet = msgspec.structs.replace(sheet, names=names)
    return (
        AskedEffect(sheet, is_copy=True)
        if sheet is not None and get_variant(sheet.effect.data()) in SHEET_TITLES
        else None
    )


def _find_parent_ballot(service: CouncilSource, effect: Instruct) -> tuple[Council, Ballot] | None:
    parent = service.councils.get(effect.parent)
    ballot = None if parent is None else parent.ballot_box.ballots.get(effect.ballot)
    return None if parent is None or ballot is None else (parent, ballot)


def build_asked_effect(
    service: CouncilSource, council: Council, data: Mapping[str, Any], id: bytes | None = None
) -> AskedEffect:
    """Return one of a council's effects as its member councils are asked about it. id: its motion or certificate."""
    whole = build_whole_sheet(service, council, data)
    return AskedEffect(_drop_skipped(council, whole), source=(service, council, id), whole=whole)


def build_sheet(service: CouncilSource, council: Council, data: Mapping[str, Any]) -> EffectSheet:
    """Return an effect's sheet as people read it: without the delegates whom the rules pass over."""
    return _drop_skipped(council, build_whole_sheet(service, council, data))


def _drop_skipped(council: Council, sheet: EffectSheet) -> EffectSheet:
    effect = sheet.effect
    if not isinstance(effect, Mandated):
        return sheet
    referral = find_referral(council, compute_subject(effect))
    skipped = list_skipped(council, effect, None if referral is None else referral.reason)
    delegates = [one for one in effect.delegates if one not in skipped]
    names = [name for one, name in zip(effect.delegates, sheet.names, strict=True) if one not in skipped]
    return msgspec.structs.replace(sheet, effect=msgspec.structs.replace(effect, delegates=delegates), names=names)


def build_whole_sheet(service: CouncilSource, council: Council, data: Mapping[str, Any]) -> EffectSheet:
    """Look up the names that one of a council's effects refers to. data: the effect, as plain data."""
    names = PeopleNames(service, council)
    bare = {"effect": data, "council": names.council(council.id), "members": len(council.head.members), "names": []}
    sheet = msgspec.convert(bare, EffectSheet, builtin_types=(bytes,))
    effect = sheet.effect
    before = None
    if isinstance(effect, CharterChange):
        replaced = (one for one in reversed(council.charters) if one.digest() == effect.replaces)
        before = next(replaced, council.charter).data()
    elif isinstance(effect, TellersChange) and effect.replaces == council.head.tellers_digest():
        before = {"tellers": council.head.profile}
    return msgspec.structs.replace(
        sheet,
        names=_list_names(service, council, names, effect),
        parent=names.council(data["parent"]) if "parent" in data else "",
        answer=_describe_answer(service, names, effect) if isinstance(effect, Instruct) else "",
        before=before,
    )


def _list_names(service: CouncilSource, council: Council, names: PeopleNames, effect: Effect) -> list[str]:
    match effect:
        case Admit(request) if request in council.head.requests:
            return [names.applicant(request, council.head.requests[request][2].person)]
        case Admit(request):
            return [names.own_name(request) or names.person(request).name]
        case Remove(membership) | Rekey(membership):
            return [names.person(membership).name]
        case SeatChild(seat) | Suspend(seat) | Believe(seat):
            return [names.applicant_council(seat) or names.language.gettext("an unknown council")]
        case TellersChange(tellers=tellers):
            return [names.computer(teller.node) for teller in tellers]
        case SetShares(shares):
            return [names.person(member).name for member, _ in shares]
        case Mandated(delegates=delegates):
            return [names.key_holder(delegate.person) for delegate in delegates]
        case Erase(version) if version in council.discussion.proposal_of:
            return [format_version_title(service, council, version)]
        case Instruct():
            above = _find_parent_ballot(service, effect)
            return [
                (None if above is None else describe_title_within(service, *above)) or names.language.gettext("A vote")
            ]
        case CharterChange({"check": {"council": str(reviewer)}}):
            return [_name_reviewer(names, reviewer)]
        case _:
            return []


def _name_reviewer(names: PeopleNames, id: str) -> str:
    try:
        return names.council(parse_operation_id(id))
    except Malformed:  # A charter is not examined while it waits.
        return names.language.gettext("an unknown council")


def _describe_answer(service: CouncilSource, names: PeopleNames, effect: Instruct) -> str:
    """Describe an instruction's vote. Without the parent's ballot, its choices are shown as they were signed."""
    above = _find_parent_ballot(service, effect)
    instruction = apply_instruction({}, 0, effect.data()).get((effect.parent, effect.ballot))
    if above is None or instruction is None:
        parts = [str(choice) if a == b else f"{a}/{b} {choice}" for a, b, choice in effect.split]
        return format_one_line(names.language.join_parts(parts or map(str, effect.allowed)))
    question = build_shown_question(PeopleNames(service, above[0]), above[1])
    return describe_instructed_answer(names, question, instruction)
