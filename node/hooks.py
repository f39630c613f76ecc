"""The hooks through which features add to the core, and the types that they return.

The core calls a hook, and a feature implements it in a module of the hook's part, here `pages.py`:

    items = hooks.list_shared_items.collect(visit.service.faults, visit)

    @hooks.list_shared_items.implement
    def list_shared_items(visit: Visit) -> Iterator[SharedItem]: ...

    ROUTES = hooks.page_routes.provide([show_rota])

`node/support/hook_registry.py` has the kinds of hooks, and says what happens when a feature fails. A hook whose result
can be None returns that for what does not belong to the feature. Times are in ms. This file imports the types of higher
layers for annotations only.
"""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple

from node.errors import Refused
from node.support.hook_registry import ValueHook, find_hook, function_hook, list_hook, state_hook
from protocol.errors import Malformed

if TYPE_CHECKING:
    from litestar import Response
    from litestar.types import ControllerRouterHandler
    from trio_typing import TaskStatus

    from node.api.pending.feature import Feature
    from node.api.schemas.news import NewsAnswer
    from node.api.schemas.nodes import CouncilLine
    from node.client import Client
    from node.councils.council_service import CouncilService
    from node.councils.operation_observers import OperationObserver
    from node.councils.visitor_view import CouncilSource
    from node.demo.hosted_phone import HostedPhone
    from node.demo.mill_street import MillStreet
    from node.demo.people import Neighbour, OperationBatch
    from node.home.config import Config
    from node.i18n.languages import Language
    from node.support.isolated_tasks import FaultCounter
    from node.transport.host import Host
    from node.web.components.guests import Guest, GuestLine
    from node.web.notifications.calendar_dates import CalendarEvent
    from node.web.visits import Visit
    from protocol.council.council import Council
    from protocol.council.discussion.proposals import Proposal
    from protocol.council.operations.base import Body
    from protocol.ids import Membership

# What hooks return

QuestionFilter = Callable[[bytes, int, int], bool]
"""Says whether a question is wanted, given its id, the index of its title among the attachments, and its end (ms)."""


class SharedItem(NamedTuple):
    """A row under "Us", "Tools" for something that members share, such as a list or the accounts.

    place: the sort order, the lowest first, with ties sorted by name.
    page: its path, relative to the council's address.
    words: a short note, such as the reader's balance.
    is_used: False if the council has not used this feature yet, so that the page only suggests it.
    """

    place: int
    page: str
    name: str
    words: str = ""
    is_used: bool = True


class DayEntryDetail(NamedTuple):
    """One detail of an event in the overview of a day, such as a person's name or a time.

    words: the text to show.
    page: the path that it links to, relative to the council's address; empty for no link.
    """

    words: str
    page: str = ""


class DayEntry(NamedTuple):
    """An event in the overview of a day, such as a shift or a meeting.

    whose: the sort order: `mine` (the reader takes part) first, then `others`, then `ours` (meetings).
    parts: the details to show, such as who has the shift, or the meeting's time and place.
    is_due: whether the event is a task that the reader still has to do today.
    """

    day: date
    whose: Literal["mine", "others", "ours"]
    label: str
    parts: Sequence[DayEntryDetail]
    is_due: bool = False


class Beginning(NamedTuple):
    """An entry in the menu of the "New" button, such as calling a meeting.

    place: its position in the menu, the lowest first.
    page: the path that it opens, relative to the council's address.
    act, data: for an entry that acts on a single press, the name of the script function to call and its data, as in a
        form's `data-act`.
    """

    place: int
    page: str
    words: str
    hint: str = ""
    act: str = ""
    data: Mapping[str, object] = {}


class AnswerForm(NamedTuple):
    """The form for answering a pending item directly on the home page. It shows the answer once one was given.

    template: the name of the HTML template, whose variable `answered` selects the buttons or the given answer.
    what: the template's other variables.
    until: when the item ends, in ms.
    """

    template: str
    what: Mapping[str, Any]
    title: str | None = None
    until: int | None = None


class AnsweredQuestion(NamedTuple):
    """An open question that the reader has already answered.

    until: when it ends, in ms.
    words: a summary of the answers so far, including the reader's own.
    answered, people: how many people have answered, and how many were asked.
    has_news: whether something was added that the reader can still answer.
    """

    until: int
    title: str
    words: str
    address: str
    answered: int
    people: int
    has_news: bool = False


class CommuneQuestion(NamedTuple):
    """An open question, such as a survey, that a common council has put to its member councils (communes).

    until: when it ends, in ms.
    words: a text that says how many communes have answered.
    page: the path of its page, relative to the council's address.
    """

    until: int
    title: str
    words: str
    page: str


class FormDefaults(NamedTuple):
    """The initial values of the form for a new ballot or proposal.

    options: one option per line.
    rule: how the votes are counted; empty for the default.
    budget: how much there is to spend.
    sees: empty if everyone can see the votes at once, `hidden` if only after the ballot ends, `secret` if never.
    sources: the ids of the operations from which the form was filled in. The new operation builds directly on them.
    """

    title: str
    text: str = ""
    options: str = ""
    rule: str = ""
    budget: str = ""
    sees: str = ""
    sources: tuple[str, ...] = ()


class FoundingKinds(NamedTuple):
    """The kinds of councils with assemblies that a founder can choose.

    kinds, countries: a value in the form -> its label, marked with `gettext_noop`.
    build_section: returns the charter's `assembly` for a kind and any country.
    """

    kinds: Mapping[str, str]
    countries: Mapping[str, str]
    build_section: Callable[[str, str], dict[str, Any]]


class PastEvent(NamedTuple):
    """A past event, such as an assembly, as one line in a list of news or decisions.

    time: when it happened, ms.
    words: details, shown after the title.
    address: the path of the page that the line links to.
    """

    time: int
    title: str
    words: str
    address: str


class Gathering(NamedTuple):
    """A row on the page "Meetings and assemblies".

    time: when it begins, in ms.
    words: the second line, which begins with its date.
    page: its path, relative to the council's address.
    state: a word or two at the end of the row, such as "Cancelled".
    """

    time: int
    title: str
    words: str
    page: str
    state: str = ""


class OperationTexts(NamedTuple):
    """The texts that describe one kind of operation to people.

    action: an English phrase that follows the author's name.
    own_action: the same as a sentence addressed to the author, marked with `gettext_noop`; empty if members never sign
        this kind.
    action_on_title: the variant of `action` for something with a title, which replaces `%s`.
    text_fields: the body fields that contain a member's own text. Each such text has a page on which others can hide it
        and its author can erase it.
    """

    action: str
    own_action: str = ""
    action_on_title: str = ""
    text_fields: tuple[str, ...] = ()


class KindRules(NamedTuple):
    """How the node treats a feature's kinds of operations, such as `quick.say`.

    repeatable_groups: the groups, such as `quick`, whose operations phones submit again after a restore from backup.
    unrepeatable: the exceptions to that, which are about the exact state at the time when they were signed.
    sorted_groups: the groups whose bodies have lists that are sorted by id, and so change order when they are repeated.
    always_accepted: the kinds that a hosted council accepts even if its space is used up.
    program_work: a word for `moot device program --may` -> the kinds that the program may then sign.
    hidden_by: a kind that `moot hide` accepts -> the kind that asks to hide it.
    """

    repeatable_groups: tuple[str, ...] = ()
    unrepeatable: tuple[str, ...] = ()
    sorted_groups: tuple[str, ...] = ()
    always_accepted: tuple[str, ...] = ()
    program_work: Mapping[str, tuple[str, ...]] = {}
    hidden_by: Mapping[str, str] = {}


LinkPlace = Literal[
    "first question",
    "invitations",
    "meetings",
    "new assembly",
    "new meeting",
    "new vote",
    "proposal",
    "rules",
    "saved pages",
]
"""Where pages of the core show links to features. A link below a proposal gets `?text=ID` appended."""
PartPlace = Literal["expired invitations", "invitation sheets", "result of days"]
"""Where pages of the core include templates of features, which can use the page's variables."""


class Link(NamedTuple):
    """A link to a feature. page: its path, relative to the council's address."""

    page: str
    words: str


class HideRequest(NamedTuple):
    """A member's request to hide a text, or to show it. reason: the index of the attachment that says why."""

    id: bytes
    author: Membership
    time: int
    hidden: bool
    reason: int | None


class TextSource(NamedTuple):
    """Where a text comes from.

    title, address: the title and the path of the page that contains the text.
    author: the author's name, or a phrase that also says what kind of text it is.
    day: the text's date, formatted for display.
    """

    title: str
    address: str
    author: str
    day: str


class ImportedTexts(NamedTuple):
    """Texts that members import in bulk. Each is an entry of its own in search results and in the saved pages.

    body: the class of the operations that contain them.
    get_operations: returns the ids of a council's operations that may be of this class.
    list_texts: yields the attachment index and the time of each current text of an operation.
    to_plain_text: converts such an attachment for the search.
    describe_source: is given the visit, the council, the operation, the attachment index and the time.
    """

    body: type[Body]
    get_operations: Callable[[Council], Collection[bytes]]
    list_texts: Callable[[Council, bytes], Iterable[tuple[int, int]]]
    to_plain_text: Callable[[str], str]
    describe_source: Callable[[Visit, Council, bytes, int, int], TextSource]


class MemberTexts(NamedTuple):
    """What the search and the saved pages need to know about a feature's operations with texts.

    The functions are given a council and the id of an operation.

    find_record: returns something with the operation's `body`, or None if it is not the feature's or has no effect.
    find_page: returns the path of the page that shows its texts, relative to the council's address. None stands for
        the page of a single entry.
    is_shown: says whether pages still show these texts.
    list_choices: returns more texts that are in the body itself, such as the articles of an order.
    name: stands in for the title of all these operations, marked with `gettext_noop`. Empty if they have titles.
    """

    find_record: Callable[[Council, bytes], Any]
    find_page: Callable[[Council, bytes], str | None]
    is_shown: Callable[[Council, bytes], bool] = lambda _council, _id: True
    list_choices: Callable[[Body], Sequence[str]] = lambda _body: ()
    name: str = ""


# Routes, pending items and messages

api_routes: Final[ValueHook[Sequence[ControllerRouterHandler]]] = ValueHook("routes", "ROUTES")
"""Endpoints of the API."""
page_routes: Final[ValueHook[Sequence[ControllerRouterHandler]]] = ValueHook("pages", "ROUTES")
"""Pages, and the calls that their scripts make."""
page_parts: Final = ValueHook[Mapping[PartPlace, str]]("pages", "PARTS")
"""For places on pages of the core, the name of the template to include there."""
founding_kinds: Final = ValueHook[FoundingKinds]("pages", "FOUNDING_KINDS")
"""What the page that founds a council offers besides one without assemblies."""
pending_items: Final[ValueHook[Feature]] = ValueHook("pending", "FEATURE")
"""The pending items, whom they wait for, and what each member can do about them."""
operation_texts: Final = ValueHook[Mapping[str, OperationTexts]]("messages", "SIGNED")
"""For each kind of operation that only this feature signs, what people read about it."""
refusal_messages: Final = ValueHook[Mapping[str, str]]("messages", "REFUSED")
"""For each rule that someone can break on the feature's pages, a sentence marked with `gettext_noop`."""
kind_rules: Final = ValueHook[KindRules]("kinds", "KIND_RULES")
"""How the node treats the feature's operations."""
member_texts: Final = ValueHook[MemberTexts]("texts", "TEXTS")
"""The feature's texts, for the search and the saved pages."""
imported_texts: Final = ValueHook[ImportedTexts]("texts", "IMPORTED_TEXTS")
"""Texts that were imported in bulk, for the same."""


@state_hook("messages")
def describe_office_duty(office: str, holders: int, /) -> str | None:
    """Return the sentence that tells the holders of an office that they hold it, marked with `gettext_noop`."""


# Queries


@function_hook("queries")
def preload_data(service: CouncilSource, council: Council, /) -> Iterator[None]:
    """Read what the feature's pages need from the disk before anyone asks, yielding after each small step."""


@list_hook("queries")
def list_news(service: CouncilSource, council: Council, since: int, /) -> Iterable[NewsAnswer]:
    """List what happened after `since`, for the home page, the API and `moot`."""


@list_hook("queries")
def list_own_requests(service: CouncilSource, person: bytes, /) -> Iterable[str]:
    """List the ids of questions to a person alone, for notifications."""


@find_hook("queries")
def find_carried_data(service: CouncilSource, council: Council, version: bytes, /) -> bool | None:
    """Return True if adopting this version of a proposal puts data of the feature into effect.

    Such a text gets no suggestions.
    """


@list_hook("queries")
def list_adoption_effects(service: CouncilSource, council: Council, version: bytes, /) -> Iterable[str]:
    """List sentences on what adopting a version does besides its words and files, which need not mention it."""


@find_hook("queries")
def find_allocation(service: CouncilSource, council: Council, proposal: bytes, /) -> tuple[int, str] | None:
    """Return the money that a proposal's adopted versions allocate in all: its smallest coins, and its currency."""


@function_hook("queries")
def warm_caches(council: Council, /) -> Iterator[None]:
    """Update the feature's cached values after a change, yielding after each small step."""


@state_hook("queries")
def find_activity(council: Council, /) -> bool | None:
    """Return True if members have used the feature, so that their council no longer counts as new."""


@state_hook("queries")
def find_question(council: Council, operation: bytes, /) -> bytes | None:
    """Return the question to whose discussion the comments on an operation belong, such as those on an idea."""


@state_hook("queries")
def find_withdrawal(council: Council, operation: bytes, /) -> bool | None:
    """Return whether a question of the feature was withdrawn or erased, which hides its comments too."""


@state_hook("queries")
def find_hide_requests(council: Council, operation: bytes, /) -> tuple[Sequence[HideRequest], bool] | None:
    """Return each member's latest request to hide or show a text of the feature, and whether it is hidden."""


@state_hook("queries")
def find_personal_data(council: Council, proposal: Proposal, /) -> bool | None:
    """Return True if a proposal has data of the feature about individual members, which guests must not see."""


@state_hook("queries")
def check_closing_report(council: Council, proposal: Proposal, adopted: bytes | None, /) -> bool | None:
    """Return whether a proposed report has closed its period, or would if it were adopted.

    adopted: the id of the proposal's adopted version, if any.
    """


# What a feature adds to the pages of the core


@list_hook("pages")
def list_day_entries(visit: Visit, first: date, days: int, /) -> Iterable[DayEntry]:
    """List what takes place on each of some days."""


@list_hook("pages")
def list_latest_events(visit: Visit, since: int, /) -> Iterable[PastEvent]:
    """List news for the home page that `list_news` does not have."""


@list_hook("pages")
def list_question_results(visit: Visit, since: int, only: QuestionFilter | None, /) -> Iterable[PastEvent]:
    """List the results of questions that ended after `since`, for the pages "Now" and "Decided", and the search."""


@list_hook("pages")
def list_answered_questions(visit: Visit, /) -> Iterable[AnsweredQuestion]:
    """List the open questions that the reader has answered."""


@list_hook("pages")
def list_commune_questions(visit: Visit, /) -> Iterable[CommuneQuestion]:
    """List the open questions of a common council to its communes, for its first page."""


@list_hook("pages")
def list_beginnings(visit: Visit, /) -> Iterable[Beginning]:
    """List what the button "New" offers. Offer nothing until the council uses the feature."""


@list_hook("pages")
def list_past_events(visit: Visit, /) -> Iterable[PastEvent]:
    """List lines under "Decided", the latest first."""


@list_hook("pages")
def list_coming_gatherings(visit: Visit, /) -> Iterable[Gathering]:
    """List the meetings or assemblies that are to come or in progress."""


@list_hook("pages")
def list_past_gatherings(visit: Visit, /) -> Iterable[Gathering]:
    """List the meetings or assemblies that are over, the latest first."""


@list_hook("pages")
def list_guest_minutes(guest: Guest, /) -> Iterable[GuestLine]:
    """List lines under "Minutes" for guests of a public council."""


@list_hook("pages")
def list_ballot_notes(visit: Visit, ballot: bytes, /) -> Iterable[str]:
    """List sentences that voters read before they answer a ballot, on its page and on its voting paper."""


@list_hook("pages")
def list_text_warnings(visit: Visit, version: bytes, /) -> Iterable[str]:
    """List sentences that members read before they agree to a version of a proposal, or vote on it.

    If there are any, its card on "Now" has no buttons.
    """


@list_hook("pages")
def list_shared_items(visit: Visit, /) -> Iterable[SharedItem]:
    """List rows for the page "Us" and its screen "Tools"."""


@list_hook("pages")
def list_openable_files(visit: Visit, version: bytes, /) -> Iterable[tuple[int, str]]:
    """List the attachments of a proposal that open as pages: the index and address of each."""


@list_hook("pages")
def list_own_questions(visit: Visit, /) -> Iterable[AnswerForm]:
    """List questions to the reader alone, which no one else in the council sees, for the home page."""


@list_hook("pages")
def list_member_sections(visit: Visit, /) -> Iterable[AnswerForm]:
    """List sections below the members on the page "Us"."""


@list_hook("pages")
def list_decision_sections(visit: Visit, id: bytes, /) -> Iterable[AnswerForm]:
    """List sections below a proposal's text or a ballot's result. id: that of the proposal or the ballot."""


@list_hook("pages")
def list_role_sections(visit: Visit, /) -> Iterable[AnswerForm]:
    """List sections under "Us", "Roles and groups"."""


@list_hook("pages")
def list_vote_ends(visit: Visit, notice: int, /) -> Iterable[tuple[int, str]]:
    """List more times at which a vote can end, each with its name."""


@list_hook("pages")
def list_links(visit: Visit, place: LinkPlace, /) -> Iterable[Link]:
    """List the links that a page of the core shows at this place."""


@list_hook("pages")
def list_absences(visit: Visit, /) -> Iterable[tuple[Membership, date, date]]:
    """List the absences that members entered in the feature: who, the first day and the last."""


@list_hook("pages")
def list_absence_fields(visit: Visit, /) -> Iterable[AnswerForm]:
    """List more fields for the forms "I'm away" and "I'm back". `static/deciding/absence.js` says how to act on them."""


@list_hook("pages")
def list_current_assemblies(visit: Visit, /) -> Iterable[bytes]:
    """List the ids of the assemblies for which printed codes are still needed. Phones revoke all other such codes."""


@find_hook("pages")
def build_new_form(visit: Visit, /) -> AnswerForm | None:
    """Return the form above the entries of the button "New"."""


@find_hook("pages")
def find_comment_template(council: Council, id: bytes, /) -> str | None:
    """Return a template that extends `comment.html`, if an operation of the feature gets the page of a comment."""


@find_hook("pages", Malformed)
def prefill_form(visit: Visit, id: str, what: str, /) -> FormDefaults | None:
    """Return what a form for a new proposal or vote contains if it follows from something of this feature."""


@find_hook("pages")
def build_answer_form(visit: Visit, id: str, /) -> AnswerForm | None:
    """Return how an open item is answered on the home page."""


@find_hook("pages")
def find_effect_link(visit: Visit, version: bytes, /) -> tuple[str, str] | None:
    """Return the name and address of the feature's page on which an adopted text takes effect."""


@find_hook("pages")
def find_repetition_link(visit: Visit, version: bytes, /) -> tuple[str, str] | None:
    """Return the name and address of the link with which something like a text of this feature is proposed again."""


@find_hook("pages")
def find_page_path(council: Council, id: bytes, /) -> str | None:
    """Return the page on which an operation is shown, relative to the council's address."""


@find_hook("pages")
def show_guest_page(guest: Guest, page: str, id: bytes, /) -> Response[Any] | None:
    """Show guests the page of something whose address has `page` before the id."""


@find_hook("pages", Refused)
def show_entry(visit: Visit, id: bytes, /) -> Response[str] | None:
    """Show the page of a single entry."""


# Calendars, the terminal, the running node and the demonstration


@list_hook("calendar")
def list_events(
    service: CouncilSource, council: Council, me: Membership, language: Language, /
) -> Iterable[CalendarEvent]:
    """List a member's dates, for their calendar."""


@function_hook("sheet_command")
def build_sheet(client: Client, line: CouncilLine, query: str, /) -> tuple[str, str, dict[str, Any]] | None:
    """Return what `moot minutes` prints of something that is not a decision: as HTML, as text, and for `--json`."""


@function_hook("peers")
async def exchange_with_peers(
    host: Host,
    service: CouncilService,
    on_violation: Callable[[bytes, Malformed], None],
    faults: FaultCounter,
    /,
    *,
    task_status: TaskStatus[None],
) -> None:
    """Talk to other nodes for as long as this one runs. Nothing of it is stored."""


@function_hook("observers")
def create_observer(config: Config, service: CouncilService, /) -> OperationObserver:
    """Return an observer that is told about each operation that the node stores."""


@function_hook("demo")
def add_demo_data(batch: OperationBatch, people: Mapping[str, Neighbour], /) -> None:
    """Sign sample operations for the street of `moot demo --hall`. people: the neighbours by name."""


@function_hook("demo")
def hold_demo_vote(street: MillStreet, batch: OperationBatch, /) -> bytes:
    """Hold a short vote in that street, and return its id. It is counted while the rest of the street is built."""


@function_hook("demo")
def act_in_demo_group(phones: Sequence[HostedPhone], /) -> str:
    """Let the phones of `moot demo --host` do something, the founder's first. Return a sentence that says what."""


@function_hook("demo")
def answer_as_demo_guest(phone: HostedPhone, answered: set[str], /) -> None:
    """Let such a phone answer the questions of a group that a person has started.

    answered: the ids of the questions to skip. Add those that were answered.
    """
