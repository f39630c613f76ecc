"""The English phrases for effects in JSON values and piped output. Programs may match them, so never reword them.

People read the wording of effect_sentences.json instead.
"""

from collections.abc import Callable, Iterator, Mapping
from string import Formatter
from typing import Any, Final

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.formats.i18n.english import Language
from folkmoot.formats.parsing.effect_sheet import EffectSheet
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.discussion.attachments import describe_version
from folkmoot.views.messages.federation.passed_words import find_passed_title, read_whole_answer
from folkmoot.views.messages.federation.reviews import describe_question, describe_subject, format_statement
from folkmoot.views.messages.people import PeopleNames, short_council, short_key
from folkmoot.views.messages.phrases import format_epoch_code, format_member_names, format_one_line, format_term
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Rekey, SetShares, TellersChange
from folkmoot_protocol.council.operations.seats import Instruct, Join, Mandated
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.light_client.instruction import apply_instruction
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES

_PHRASES: Final = {
    "admit": ("admit {applicant}", "{member} was admitted"),
    "remove": ("remove {member}", "{member} was removed"),
    "rekey": ("give {member} the new key {key}", "{member} has new keys"),
    "shares": ("change the shares of our votes: {shares}", "the shares of our votes were changed: {shares}"),
    "charter": ("change our rules", "our rules were changed"),
    "teller": ("make {computers} the counting computer", "{computers} is now the counting computer{rescue}"),
    "tellers": ("make {computers} the counting computers, {needed}", "{computers} are now the counting computers{rescue}"),
    "adopt": ("adopt {version}", "{version} was adopted"),
    "erase": ("erase attachment {attachment} of what {author} wrote", "attachment {attachment} of what {author} wrote was erased"),
    "role 0": ("give the role '{office}' to no one", "no one has the role '{office}' any more"),
    "role 1": ("give the role '{office}' to {people}", "{people} takes on the role '{office}'"),
    "role 2": ("give the role '{office}' to {people}", "{people} take on the role '{office}'"),
    "treasurer 0": ("have no treasurer", "we no longer have a treasurer"),
    "treasurer 1": ("make {people} our treasurer", "{people} is now our treasurer"),
    "treasurer 2": ("make {people} our treasurers", "{people} are now our treasurers"),
    "form": ("form the committee '{committee}' with {people}, to decide on: {remit}", "the committee '{committee}' was formed: {people}"),
    "reform": ("change the members of the committee '{committee}' to {people}{new_remit}", "the committee '{committee}' was changed: {people}"),
    "remit": ("let the committee '{committee}' decide on: {remit}", ""),
    "dissolve": ("dissolve the committee '{committee}'", "the committee '{committee}' was dissolved"),
    "overrule": ("overturn what a committee decided in {vote}", "the council overturned what the committee '{committee}' decided in {vote}"),
    "join": ("join {parent}", "we agreed to join {parent}"),
    "part": ("leave {parent}", "we left {parent}"),
    "mandate": ("let {delegates} represent us in {parent} {term}", "we chose {delegates} to represent us in {parent} {term}"),
    "elect-delegates": ("let the person who is chosen represent us in {parent} {term}", ""),
    "recall": ("stop {person} from representing us in {parent}", "{person} no longer represents us in {parent}"),
    "instruct": ("decide our vote in {parent}", "we decided our vote in {parent}"),
    "split": ("answer {asked} in {parent} with: {choices}", "our answer to {asked} in {parent} is: {choices}"),
    "allowed": ("let our delegate in {parent} choose on {asked}: {choices}", "our delegate in {parent} chooses on {asked}: {choices}"),
    "hand-up": ("hand '{matter}' up to {parent}", "{parent} decides '{matter}' from now on"),
    "take-back": ("decide '{matter}' here, not in {parent}", "we decide '{matter}' here again, not in {parent}"),
    "seat": ("give a seat to {commune}", "{commune} has a seat here"),
    "suspend": ("suspend {commune}", "{commune} is suspended"),
    "restore": ("end the suspension of {commune}", "{commune} is not suspended any more"),
    "believe": ("accept that {commune} has changed its counting computers (code {code})", "we accepted that {commune} has changed its counting computers"),
    "resume": ("go on without our lost decisions, so that our new ones count in common councils", "we agreed to go on without our lost decisions"),
    "ask": ("ask {parent} about {subject}: '{text}'", "{parent} has been asked about {subject}: '{text}'"),
    "stay": ("have {parent} reconsider {subject}: '{text}'", "{parent} has to reconsider {subject}: '{text}'"),
    "answer": ("answer '{question}' with '{text}'", "'{question}' was answered with '{text}'"),
}  # fmt: skip
"""A variant of an effect -> what it would do, and what it did."""
SHEET_TITLES: Final = {
    "admit": "Give %(name)s a personal vote in %(council)s",
    "remove": "Remove %(name)s from %(council)s",
    "rekey": "Give %(name)s new keys in %(council)s",
    "charter": "New rules for %(council)s",
    "tellers": "Let %(names)s do the counting for %(council)s",
    "erase": "Delete “%(name)s”, or a part of it, in %(council)s",
    "shares": "Change the shares of the votes in %(council)s",
    "seat": "Let %(name)s join %(council)s",
    "suspend": "Stop %(name)s from voting in %(council)s for now",
    "restore": "Let %(name)s vote in %(council)s again",
    "believe": "Accept the new counting computers of %(name)s in %(council)s",
    "join": "Let %(council)s join %(parent)s",
    "part": "Let %(council)s leave %(parent)s",
    "mandate": "Let %(name)s represent %(council)s in %(parent)s",
    "instruct": "Decide how %(council)s votes on “%(name)s” in %(parent)s",
    "hand-up": "Let %(parent)s decide “%(matter)s” for %(council)s",
    "take-back": "Let %(council)s take “%(matter)s” back from %(parent)s",
    "resume": "Let %(council)s go on without its lost decisions",
}
"""Each variant that can wait for member councils -> its title, which tellers also give to their ballots."""
SHEET_TEXTS: Final = {
    "remove": "%(name)s stops being a member of %(council)s, and has no say there any more.",
    "rekey": "Whoever has the new keys acts as %(name)s in %(council)s. The old keys stop working.",
    "shares": "These members get a new number of shares:",
    "suspend": "%(name)s stays a member, but has no vote and is not asked about decisions.",
    "restore": "%(name)s has a vote again, and is asked about decisions.",
    "believe": "What these computers sign counts as decided by %(name)s. Ask people there whether they really chose them.",
    "part": "%(council)s has no say in %(parent)s any more, and what is decided there no longer applies to it.",
    "instruct": "The answer of %(council)s: %(answer)s.",
    "resume": "The councils that %(council)s belongs to follow its decisions again. Lost decisions stop counting there, unless they are repeated.",
}  # fmt: skip
"""What those variants do, unless waiting_details.py has a note."""

TitleOf = Callable[[CouncilSource, Council, Ballot], str | None]


def get_variant(effect: Mapping[str, Any]) -> str:
    """Return an effect's kind, or `restore` or `take-back` if it does the opposite of what its kind says."""
    if effect.get("suspended") is False:
        return "restore"
    return "take-back" if effect.get("handed") is False else str(effect["kind"])


def format_phrase(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    effect: Mapping[str, Any],
    title_of: TitleOf,
    *,
    is_done: bool = False,
) -> str:
    """Say what an effect would do or, for an entry of an epoch's record, what it did."""
    variant = get_variant(effect)
    values = _map_values(service, council, names, effect, title_of)
    if variant in ("office", "elect"):
        count = min(2, len(effect["members"])) if variant == "office" else 1
        variant = f"{'treasurer' if effect['office'] == 'treasurer' else 'role'} {count}"
    elif variant == "tellers" and len(effect["tellers"]) == 1:
        variant = "teller"
    elif variant == "reform" and "members" not in effect:
        variant = "remit"
    elif variant == "instruct" and (texts := _find_instruction(service, effect, title_of)):
        variant = "allowed" if effect.get("allowed") else "split"
        values |= {"asked": lambda: texts[0], "choices": lambda: texts[1]}
    phrase = _PHRASES[variant][is_done]
    return phrase.format(**{name: values[name]() for _, name, _, _ in Formatter().parse(phrase) if name})


def _map_values(
    service: CouncilSource, council: Council, names: PeopleNames, effect: Mapping[str, Any], title_of: TitleOf
) -> dict[str, Callable[[], object]]:
    def name_applicant(id: bytes) -> str:
        request = council.pending().requests.get(id)
        return names.person(id).name if request is None else names.applicant(id, request[2].person)

    def name_vote(id: bytes) -> str:
        title = title_of(service, council, council.ballot_box.ballots[id]) if id in council.ballot_box.ballots else None
        return "a vote" if title is None else f"the vote '{collapse_spaces(title)}'"

    def list_shares() -> str:
        return language.format_list([f"{names.person(who).name} {number:,}" for who, number in effect["shares"]])

    def describe_needed() -> str:
        if spare:
            return f"of which {count - spare} must be on and reach each other"
        return "which all have to be on"

    def describe_rescue() -> str:
        if "by" not in effect:
            return ""
        previous = "one" if count == 1 else "ones"
        return f"; the members signed this without the previous {previous}"

    def name_version() -> str:
        version = describe_version(service, council, effect["version"])
        return f"{version} about '{matter}'" if effect.get("matter") else version

    def name_people() -> str:
        if "members" in effect:
            return format_member_names(names, effect["members"])
        return "the person who is chosen"

    def name_commune() -> str:
        return names.applicant_council(effect.get("seat") or effect["application"]) or "an unknown council"

    language = names.language
    matter = format_one_line(effect.get("matter", ""))
    count = len(effect.get("tellers", ()))
    profile = TELLER_PROFILES.get(effect.get("profile", ""))
    spare = 0 if profile is None else profile.n - profile.q
    return {
        "applicant": lambda: name_applicant(effect["request"]),
        "member": lambda: names.person(effect["membership"]).name,
        "key": lambda: short_key(format_did_key(effect["person"])),
        "shares": list_shares,
        "computers": lambda: language.format_list([names.computer(one["node"]) for one in effect["tellers"]]),
        "needed": describe_needed,
        "rescue": describe_rescue,
        "version": name_version,
        "attachment": lambda: effect["attachment"],
        "author": lambda: names.person(council.membership_of(effect["operation"])).name,
        "office": lambda: collapse_spaces(effect["office"]),
        "people": name_people,
        "committee": lambda: collapse_spaces(effect["committee"]),
        "remit": lambda: format_one_line(effect.get("remit", "")),
        "new_remit": lambda: f", to decide on: {format_one_line(effect['remit'])}" if "remit" in effect else "",
        "vote": lambda: name_vote(effect.get("decided") or effect["ballot"]),
        "parent": lambda: names.council(effect["parent"]),
        "delegates": lambda: ", then ".join(names.key_holder(one["person"]) for one in effect["delegates"]),
        "term": lambda: format_term(effect["since"], effect["until"], language),
        "person": lambda: names.key_holder(effect["person"]),
        "matter": lambda: matter,
        "commune": name_commune,
        "code": lambda: format_epoch_code(effect["epoch"]),
        "subject": lambda: describe_subject(service, service.councils.get(effect["parent"]), effect["subject"]),
        "question": lambda: describe_question(council, effect["subject"], effect["question"]),
        "text": lambda: format_statement(effect["text"]),
    }


def _find_instruction(service: CouncilSource, effect: Mapping[str, Any], title_of: TitleOf) -> tuple[str, str] | None:
    """Return the title of the parent's ballot, and the council's vote in it. None if the ballot is not here."""
    parent = find_asking_council(service.councils, effect["parent"], effect["ballot"])
    ballot = None if parent is None else parent.ballot_box.ballots.get(effect["ballot"])
    instruction = apply_instruction({}, 0, dict(effect)).get((effect["parent"], effect["ballot"]))
    if instruction is None:
        return None
    if parent is not None and ballot is not None:
        title = title_of(service, parent, ballot)
        answer = describe_instruction(build_shown_question(PeopleNames(service, parent), ballot), instruction)
    else:
        title = find_passed_title(service, effect["parent"], effect["ballot"])
        answer = read_whole_answer(instruction) or ""
        if title is None or not answer:
            return None
    why = instruction.why and f", because: {format_one_line(instruction.why)}"
    return "a vote" if title is None else f"'{format_one_line(title)}'", answer + why


def list_sheet_lines(sheet: EffectSheet, language: Language) -> Iterator[str]:
    """Yield the lines that follow the first sentence about a waiting effect."""
    match sheet.effect:
        case Mandated(since=since, until=until):
            yield f"This applies {format_term(since, until, language)}."
            yield from map("If {} cannot, {} stands in.".format, sheet.names, sheet.names[1:])
        case SetShares(shares):
            yield from (f"{name}: {number:,}" for name, (_, number) in zip(sheet.names, shares, strict=False))
        case TellersChange(profile) if profile in TELLER_PROFILES:
            yield f"Computers that have to sign: {TELLER_PROFILES[profile].q} of {TELLER_PROFILES[profile].n}."
        case Rekey(person=person):
            yield f"The new key: {short_key(format_did_key(person))}"
        case Join(parent):
            yield f"The id of {sheet.parent}: {short_council(parent)}"
        case Instruct(split=[]):
            yield "The delegate chooses one of these answers."
