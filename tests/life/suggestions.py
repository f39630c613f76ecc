"""How simulated members work out a text: suggestions, alternatives, copies, earlier texts and deleted versions."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import ClassVar

from folkmoot.formats.texts.merge import merge_changes
from folkmoot.formats.texts.paragraphs import quote_paragraph
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.operations.annotations import Suggest
from tests.life.ballots import open_vote
from tests.life.commune import DAY, Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import Deed, Feature, OfferedAction
from tests.life.proposal_model import (
    Words,
    carries_data,
    find_base,
    find_text,
    get_proposal,
    get_version,
    list_choices,
    list_replaced,
    read_attachment,
    read_words,
)
from tests.life.text_signing import agree_to_version, find_asked, publish_version

__all__ = ["SuggestionsFeature"]


def propose_fees(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes a text with three paragraphs"""
    text = f"{prefix_with_markup('Our garden', how)}\n\nThe fee is 30 euros.\n\nDogs stay <outside> & *quiet*."
    proposal = c.say(who, "proposal.open", {"title": 0, "text": 1}, texts=(f"Fees {how}", text))
    agree_to_version(c, who, proposal)
    return proposal


def _reword(c: Commune, version: bytes, how: int) -> Words:
    """Return a version's words with one paragraph reworded or added. Every fourth variant changes the title too."""
    title, text = read_words(c, version)
    if text is None:
        raise ImpossibleAction("it was deleted")
    paragraphs = [*text.split("\n\n"), ""]
    index = how % len(paragraphs)
    paragraphs[index] = f"{paragraphs[index].removesuffix('.') or 'We meet'} until May {how + 1}."
    return Words(title if how % 4 != 3 else f"Plan {how}", "\n\n".join(filter(None, paragraphs)))


def _suggest(c: Commune, who: str, base: bytes, how: int) -> bytes:
    if c.council.withdrawn(get_proposal(c, base).id) or carries_data(c, base):
        raise ImpossibleAction("it takes no suggestions")
    title, text = _reword(c, base, how)
    texts = {"text": text, "note": "It is fairer.", **({} if title == read_words(c, base).title else {"title": title})}
    body = {"on": base, **{name: index for index, name in enumerate(texts)}}
    return c.say(who, "proposal.suggest", body, base, texts=tuple(texts.values()))


def suggest_change(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """suggests a change to the text"""
    return _suggest(c, who, find_base(c, get_proposal(c, on)).id, how)


def suggest_late(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """sends a suggestion that has waited on their phone since this version was the text"""
    return _suggest(c, who, on, how)


def _get_suggestion(c: Commune, id: bytes) -> Suggest:
    body = c.council.annotations.suggestion(id)
    if body is None or c.council.erased(id):
        raise ImpossibleAction("there is no such suggestion")
    return body


def withdraw_suggestion(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws their suggestion"""
    body = _get_suggestion(c, on)
    indexes = sorted(index for index in (body.text, body.title, body.note) if index is not None)
    c.say(who, "talk.erase", {"operation": on, "attachments": indexes}, on)


def answer_suggestion(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """answers a suggestion"""
    return c.say(who, "comment.write", {"on": on, "text": 0}, on, texts=(prefix_with_markup("Not with hens.", how),))


def _list_suggestions(c: Commune, proposal: Proposal) -> list[bytes]:
    """List the ids of the suggestions that can be read, in the order of the log."""
    suggestions = sorted(
        c.council.annotations.suggestions(*proposal.versions), key=lambda one: (one[0].depth, one[0].id)
    )
    return [one.id for one, body in suggestions if not c.council.erased(one.id) and read_words(c, body.on).text]


def _merge(c: Commune, who: str, proposal: Proposal, ids: list[bytes], how: int) -> bytes:
    """Merge suggestions into the text and propose the result. how: an odd number keeps the text in each conflict."""
    title, text = read_words(c, find_base(c, proposal).id)
    changes, answers = list[tuple[str | None, str]](), dict[str, str]()
    for id in ids:
        body = _get_suggestion(c, id)
        changes.append((read_words(c, body.on).text, read_attachment(c, id, body.text) or ""))
        title = read_attachment(c, id, body.title) or title
    while True:
        draft = merge_changes(text or "", changes, answers)
        asked = [one for one in draft.questions if one.answer is None]
        if not asked:
            break
        answers |= {one.key: one.ours if how % 2 else one.both or one.theirs for one in asked}
    if not (title and draft.text):
        raise ImpossibleAction("the form needs a title and a text")
    return publish_version(c, who, proposal.id, Words(title, draft.text), "With suggestions.")


def take_in(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """takes all suggestions into the text"""
    proposal = get_proposal(c, on)
    return _merge(c, who, proposal, _list_suggestions(c, proposal), how)


def propose_suggestion(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """asks everyone to agree to a suggestion"""
    proposal = get_proposal(c, _get_suggestion(c, on).on)
    if on not in _list_suggestions(c, proposal):
        raise ImpossibleAction("its base was deleted")
    return _merge(c, who, proposal, [on], how)


def propose_other(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """proposes the text with one paragraph changed, or agrees to such a version"""
    return publish_version(c, who, on, _reword(c, find_base(c, get_proposal(c, on)).id, how), "I prefer this.")


def propose_copy(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """proposes the same words as this version, which had not reached them"""
    proposal, (title, text) = get_proposal(c, on), read_words(c, on)
    if not (title and text) or c.council.withdrawn(proposal.id):
        raise ImpossibleAction("it was deleted")
    body = {"proposal": proposal.id, "replaces": get_version(c, on).replaces or on, "text": 0, "title": 1}
    version = c.say(who, "proposal.amend", body, *{proposal.id, body["replaces"]}, texts=(text, title))
    c.agree(who, version)
    return version


def agree_to_this(c: Commune, who: str, on: bytes, _: int) -> None:
    """agrees on the page of exactly this version"""
    agree_to_version(c, who, on)


def still_agree(c: Commune, who: str, on: bytes, _: int) -> None:
    """still agrees after the text has changed"""
    version = find_asked(c, on)
    if not list_choices(c, get_proposal(c, on)) or not list_replaced(c, c.member(who), version):
        raise ImpossibleAction("nothing has changed since she agreed")
    agree_to_version(c, who, version)


def _erase(c: Commune, who: str, version: bytes, *fields: str) -> None:
    indexes = {getattr(get_version(c, version).body, field, None) for field in fields} - {None}
    if not indexes:
        raise ImpossibleAction("there is no such part")
    c.say(who, "talk.erase", {"operation": version, "attachments": sorted(indexes)}, version)


def erase_version(c: Commune, who: str, on: bytes, _: int) -> None:
    """deletes their version"""
    _erase(c, who, on, "text", "title", "note")


def erase_note(c: Commune, who: str, on: bytes, _: int) -> None:
    """deletes only the note of their version, at a terminal"""
    _erase(c, who, on, "note")


def comment_on_paragraph(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """comments on a paragraph of the text"""
    version = find_text(c, get_proposal(c, on)).id
    paragraphs = (read_words(c, version).text or "").split("\n\n")
    if not paragraphs[0]:
        raise ImpossibleAction("it was deleted")
    text = f"{quote_paragraph(paragraphs[how % len(paragraphs)])}\n\nWhy this?"
    return c.say(who, "comment.write", {"on": version, "text": 0}, version, texts=(text,))


def change_untitled(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """writes a version without a title on top of this one, at a terminal"""
    body = {"proposal": get_proposal(c, on).id, "replaces": on, "text": 0}
    version = c.say(who, "proposal.amend", body, *{body["proposal"], on}, texts=(_reword(c, on, how).text,))
    c.agree(who, version)
    return version


def _build_adoption(c: Commune, version: bytes) -> dict[str, object]:
    proposal = get_proposal(c, version).id
    adopted = c.council.adopted(proposal)
    return {"kind": "adopt", "proposal": proposal, "version": version, "replaces": adopted and adopted.version}


def ask_in_disguise(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """opens a vote that names the text but would adopt this version, with a program of their own"""
    proposal = get_proposal(c, on)
    text = find_text(c, proposal).id
    more = {"proposal": proposal.id, "pins": [text], "effect": _build_adoption(c, on)}
    return open_vote(c, who, {"rule": "majority-simple/1"}, "This text?", *{proposal.id, text, on}, **more)


def ask_for_years(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """puts this version to a vote that ends in ten years"""
    proposal, deadline = get_proposal(c, on).id, c.world.clock + 3650 * DAY
    more = {"proposal": proposal, "pins": [on], "effect": _build_adoption(c, on), "deadline": deadline}
    return open_vote(c, who, {"rule": "majority-simple/1"}, "This text?", *{proposal, on}, **more)


def move_with_subject(c: Commune, who: str, on: bytes, _: int) -> None:
    """agrees to this version under a subject, with a program of their own"""
    c.say(who, "motion.move", {"effect": {**_build_adoption(c, on), "matter": "roads"}}, on)


def let_guests_read(c: Commune, who: str, _: bytes, __: int) -> None:
    """proposes that guests can read what is proposed and decided, and the others agree"""
    charter = c.council.charter
    if charter.visibility == "public":
        raise ImpossibleAction("they can")
    effect = {"kind": "charter", "charter": {**charter.data(), "visibility": "public"}, "replaces": charter.digest()}
    motion = c.say(who, "motion.move", {"effect": effect})
    for name in c.here():
        with suppress(ImpossibleAction):
            c.agree(name, motion)


class SuggestionsFeature(Feature):
    """The simulated work on a text: members suggest changes, take them in, and propose and agree to other versions."""

    of = ("folkmoot.views.pending.proposals",)
    usual = (
        "Ada propose_fees; Ben agree 1; Dov part; Cyd suggest_change 1 1; Ada take_in 1; Dov suggest_change 1 2; Dov meet; Ada take_in 1; Ben still_agree 1; Dov agree 1",
        "Ada propose_fees; Ben suggest_change 1 1; Cyd like 2; Ada answer_suggestion 2; Cyd propose_suggestion 2; Ben withdraw_suggestion 2; Ben agree 5; Dov agree 5",
        "Ada let_guests_read; Ada propose_fees; Ben agree 2; Cyd agree 2; Dov propose_other 2 3; Ada propose_other 2 1; Ben agree 5; Cyd agree 5",
        "Ada propose_fees; Ben propose_other 1 1; Cyd propose_copy 2; Dov agree 2; Ben agree 3",
        "Ada propose_fees; Ben agree 1; Cyd comment_on_paragraph 1 1; Ada propose_other 1 3; Dov agree_to_this 1; Cyd agree_to_this 1",
        "Ada propose_fees; Ada propose_other 1 1; Ben agree 1; Cyd suggest_late 1 5; Ada erase_note 2; Ada take_in 1; Dov suggest_change 1; Ada erase_version 6",
        "Ada call_us; Ada a_day; Ben begin 1; Ada propose_fees; Ben propose_other 4 3; Dov ask_text 5; Ben vote 6; Cyd vote 6; Dov vote 6; Ada a_day - 2",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {suggest_change: withdraw_suggestion, suggest_late: withdraw_suggestion}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        me = c.member(who)
        yield OfferedAction(propose_fees, often=2)
        yield OfferedAction(let_guests_read)
        for proposal in c.council.discussion.proposals.values():
            if c.council.withdrawn(proposal.id):
                continue
            for deed in (suggest_change, propose_other, comment_on_paragraph, still_agree):
                yield OfferedAction(deed, proposal.id, 2)
            for choice in list_choices(c, proposal):
                yield OfferedAction(agree_to_this, choice.ids[0], 3)
                yield OfferedAction(propose_copy, choice.ids[0])
            for version in proposal.versions.values():
                yield OfferedAction(suggest_late, version.id)
                if version.author == me and version.replaces is not None:
                    yield from (
                        OfferedAction(deed, version.id) for deed in (erase_version, erase_note, change_untitled)
                    )
            for id in _list_suggestions(c, proposal):
                is_own = c.council.membership_of(id) == me
                yield OfferedAction(withdraw_suggestion if is_own else answer_suggestion, id)
                yield OfferedAction(propose_suggestion, id)
                if proposal.author == me:
                    yield OfferedAction(take_in, proposal.id, 4)
