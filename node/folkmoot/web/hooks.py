"""The hooks through which features add to the pages for members, and the types that they return. Times are in ms."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple

from folkmoot.errors import Refused
from folkmoot.support.hook_registry import ValueHook, find_hook, list_hook
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from litestar import Response
    from litestar.types import ControllerRouterHandler

    from folkmoot.views.queries.hooks import QuestionFilter
    from folkmoot.web.visits import Visit
    from folkmoot_protocol.council.council import Council
    from folkmoot_protocol.ids import Membership


class SharedItem(NamedTuple):
    """A row under "Us", "Tools" for something that members share, such as a list or the accounts.

    place: the sort order, the lowest first, with ties sorted by name.
    page: its path, relative to the council's address.
    words: a short note, such as the reader's balance.
    is_used: False if the council has not used this feature yet, so that the page only suggests it.
    purpose: what it is for, in one line, which replaces the note while it is not used.
    """

    place: int
    page: str
    name: str
    words: str = ""
    is_used: bool = True
    purpose: str = ""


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
    icon: the name of one of the drawings in `macros.html`.
    """

    place: int
    page: str
    words: str
    hint: str = ""
    act: str = ""
    data: Mapping[str, object] = {}
    icon: str = "tools"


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


class ElectionDefaults(NamedTuple):
    """The initial values of an election in the form for a new ballot.

    candidates: the names to tick.
    people: for a post, each candidate's name and the id of her commune.
    """

    role: str
    candidates: list[str]
    seats: int
    people: tuple[tuple[str, str], ...] = ()


class FormDefaults(NamedTuple):
    """The initial values of the form for a new ballot or proposal.

    options: one option per line.
    rule: how the votes are counted; empty for the default.
    budget: how much there is to spend.
    sees: empty if everyone can see the votes at once, `hidden` if only after the ballot ends, `secret` if never.
    sources: the ids of the operations from which the form was filled in. The new operation builds directly on them.
    election: set if the form repeats an election.
    """

    title: str
    text: str = ""
    options: str = ""
    rule: str = ""
    budget: str = ""
    sees: str = ""
    sources: tuple[str, ...] = ()
    election: ElectionDefaults | None = None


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
    begun: for what ends by itself, the date of the operation that began it (ms), which may arrive after the end.
    """

    time: int
    title: str
    words: str
    address: str
    begun: int = 0


class Gathering(NamedTuple):
    """A row on the page "Meetings and assemblies".

    time: when it begins, in ms.
    words: the second line, which begins with its date.
    page: its path, relative to the council's address.
    state: a word or two at the end of the row, such as "Cancelled".
    is_on: whether it is in progress.
    """

    time: int
    title: str
    words: str
    page: str
    state: str = ""
    is_on: bool = False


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


page_routes: Final[ValueHook[Sequence[ControllerRouterHandler]]] = ValueHook("pages", "ROUTES")
"""Pages, and the calls that their scripts make."""
page_parts: Final = ValueHook[Mapping[PartPlace, str]]("pages", "PARTS")
"""For places on pages of the core, the name of the template to include there."""
founding_kinds: Final = ValueHook[FoundingKinds]("pages", "FOUNDING_KINDS")
"""What the page that founds a council offers besides one without assemblies."""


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


@find_hook("pages")
def find_result_headline(visit: Visit, ballot: bytes, /) -> str | None:
    """Return the headline of a result that the feature's section shows, instead of the count and the next steps."""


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
    """List more fields for the forms "I'm away" and "I'm back". `static/deciding/absence.js` says how
    to act on them.
    """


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


@find_hook("pages", Refused)
def show_entry(visit: Visit, id: bytes, /) -> Response[str] | None:
    """Show the page of a single entry."""
