"""Compare what the real pages call decided, or offer for signing, with what was or would be signed."""

import json
import re
from collections.abc import Iterable
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import msgspec
import trio

from folkmoot.features.meeting.queries import get_stage
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import Commune
from tests.life.life_events import has_phone
from tests.life.page_elements import Element, parse_page
from tests.life.page_links import serve_pages
from tests.life.proposal_model import (
    find_text,
    get_proposal,
    get_version,
    is_draft,
    is_in_vote,
    is_overtaken,
    list_authors,
    list_blockers,
    list_choices,
    list_replaced,
    read_words,
)
from tests.life.signed_texts import CALLED_DECIDED, is_decided, list_lines, list_plan_versions
from tests.life.text_signing import list_signed
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_client import PageClient

__all__ = ["find_misleading_pages"]

_PROPOSAL_LINK: Final = re.compile(r"/p/(\w+)(?:\?text=(\w+))?$")
_ID_LISTS: Final = ("data-what", "data-instead")
_NO_TITLE: Final = ("A proposal", "an untitled proposal", "")
"""What pages may call a version whose title was erased together with an earlier version."""
_MAX_PROPOSALS: Final = 3
"""How many proposals are read, beginning with those that have the most versions."""


def find_misleading_pages(c: Commune) -> list[str]:
    """Serve the pages of a simulated commune, and return a message for each text that they show in other words.

    They are read by the member who agrees to the fewest versions, since she has the most buttons, and by one who
    agrees to the most.
    """
    proposals = sorted(c.council.discussion.proposals.values(), key=lambda one: -len(one.versions))[:_MAX_PROPOSALS]
    choices = [choice for proposal in proposals for choice in list_choices(c, proposal)]
    names = [name for name in c.staying() if has_phone(c, name) and c.has_vote(name)]
    names.sort(key=lambda name: sum(c.member(name) in choice.yes for choice in choices))

    async def read(home: Path) -> list[str]:
        async with serve_pages(home, c) as hall:
            first, last = _PageReader(c, hall, names[0]), _PageReader(c, hall, names[-1])
            for proposal in proposals:
                await first.read_proposal(proposal)
                await first.read_as_guest(proposal)
                await last.read_version(proposal, None)
            await first.read_forms("", "Now")
            await first.read_forms(f"/paper/{format_operation_id(first.me)}", "the voting papers")
            await first.read_decided()
            await first.read_ballots()
            await first.read_meetings(proposals)
            return first.problems + last.problems

    if not (proposals and names):
        return []
    with TemporaryDirectory() as home:
        return trio.run(read, Path(home) / "hall")


class _PageReader:
    """One member's browser, which collects what is wrong with the pages that it reads."""

    def __init__(self, c: Commune, hall: PageClient, name: str) -> None:
        self.problems, self.me = list[str](), c.member(name)
        self._c, self._hall, self._actor = c, hall, c.people[name]

    async def read_proposal(self, proposal: Proposal) -> None:
        """Read the page of a proposal, of each of its versions, and of the first motion to adopt each."""
        page = await self.read_version(proposal, None)
        links = {
            link.attributes.get("href", "").partition("?text=")[2] for link in page.select("#rivals")[0].select("a")
        }
        is_open = proposal.id not in self._c.council.head.adopted
        for choice in [one for one in list_choices(self._c, proposal) if one.role != "text"][:3]:
            if links.isdisjoint(map(format_operation_id, choice.ids)) and (is_open or choice.role == "alternative"):
                self.problems.append(f"a proposal's page does not lead to an open version ({choice.role})")
        for version in proposal.versions if len(proposal.versions) > 1 else ():
            await self.read_version(proposal, version)
        motions = self._c.council.pending().motions.values()
        for motion in [one for one in motions if getattr(one.effect, "proposal", None) == proposal.id][:1]:
            await self.read_forms(f"/m/{format_operation_id(motion.id)}", "a motion's page")

    async def read_version(self, proposal: Proposal, wanted: bytes | None) -> Element:
        """Read the page of a version, or of the proposal's text if `wanted` is None, and return it."""
        c, where, id = self._c, "a proposal's page", wanted or find_text(self._c, proposal).id
        query = "" if wanted is None else f"?text={format_operation_id(wanted)}"
        page = await self._open(f"/p/{format_operation_id(proposal.id)}{query}")
        (head,), (answer,) = page.select("#head"), page.select("#answer")
        texts = [one for one in page.select("#text")[0].select(".said") if "changed" not in one.classes]
        if merges := [one for one in page.select("form") if "data-merge" in one.attributes]:
            text, title = json.loads(merges[0].attributes["data-merge"])["texts"]
            if (texts[0].read() if texts else [title], head.select("h1")[0].read()) != (list_lines(text), [title]):
                self.problems.append(f"the button of {where} signs another merge than it shows")
            return page
        if is_overtaken(c, id):  # Its page shows it merged into the new text, or shows a signed merge.
            shown = parse_operation_id(page.select("#text")[0].attributes["data-on"])
            if shown == id and not self._list_forms(page) and page.select(".settled"):
                return page
            id = shown
        self._compare(where, id, head.select("h1")[0], texts)
        if not (is_decided(c, id) or self._names_author(id, head.select(".above")[0])):
            self.problems.append(f"{where} shows a version under another name")
        if CALLED_DECIDED.search(" ".join(head.read() + answer.read())) and not is_decided(c, id):
            self.problems.append(f"{where} calls a version decided that is not")
        forms = self._list_forms(page)
        for form in forms:
            if any(read_words(c, one) != read_words(c, id) for one in await self._press(where, form)):
                self.problems.append(f"the button of {where} signs other words than it shows")
            signs, instead = (list(map(parse_operation_id, form.attributes[key].split())) for key in _ID_LISTS)
            if set(signs) != set(list_signed(c, id)) or set(instead) != set(list_replaced(c, self.me, id)):
                self.problems.append(f"the button of {where} signs or withdraws other versions than the rules say")
        is_settled = c.council.adopted(proposal.id) != c.council.head.adopted.get(proposal.id)
        is_asked = any(id in one.ids and self.me not in one.yes for one in list_choices(c, proposal))
        if is_asked:
            self._find_blocks(where, id, answer)
        if is_asked and is_in_vote(c, id):
            if forms or "Go to the vote" not in answer.read():
                self.problems.append(f"{where} offers more or less than the vote on its version")
        elif is_asked and not (forms or is_settled or is_draft(c, proposal)):
            self.problems.append(f"{where} has no button for an open version")
        return page

    async def read_as_guest(self, proposal: Proposal) -> None:
        """Read the page that a public council shows to people who are not members."""
        c, text = self._c, find_text(self._c, proposal).id
        is_shown = not (c.council.withdrawn(proposal.id) or c.council.erased(text) or c.council.book.closes(text))
        if c.council.charter.visibility == "public" and is_shown and read_words(c, text).title:
            (page,) = parse_page(await self._hall.page(None, f"/p/{format_operation_id(proposal.id)}")).select("main")
            self._compare("a page for guests", text, page.select("h1")[0], page.select(".said"))
            if CALLED_DECIDED.search(" ".join(page.read())) and not is_decided(c, text):
                self.problems.append("a page for guests calls a version decided that is not")

    async def read_forms(self, path: str, where: str) -> None:
        """Read a page on which each button for a text stands with that text under a heading."""
        page = await self._open(path)
        for form in self._list_forms(page):
            versions = await self._press(where, form)
            for version in versions:
                self._compare_frame(where, version, form.closest("details") or page, versions)
                self._find_blocks(where, version, page)
                printed = [text.read() for poster in page.select(".poster") for text in poster.select(".said")]
                title, text = read_words(self._c, version)
                if page.select("#papers") and text != title and list_lines(text) not in printed:
                    self.problems.append(f"{where} are printed without the text that is signed")

    async def read_decided(self) -> None:
        """Read the titles and texts that the page "Decided" links to proposals."""
        c, page = self._c, await self._open("/decided")
        adopted = {
            effect["version"] for link in c.council.branch.links for effect in link.effects if effect["kind"] == "adopt"
        }
        for link in page.select("main")[0].select("a"):
            match, row = _PROPOSAL_LINK.search(link.attributes["href"]), link.closest("li")
            if match is None or row is None:
                continue
            proposal = c.council.discussion.proposals[parse_operation_id(match[1])]
            version = parse_operation_id(match[2]) if match[2] else find_text(c, proposal).id
            if version not in adopted:
                self.problems.append("Decided leads to a version that was not adopted")
            if link.closest(".rest"):
                self._compare_excerpt(version, row.select(".said")[0])
                continue
            is_partial = row.select(".diff") or row.select(".rest")
            self._compare("Decided", version, link, None if is_partial else row.select(".said") or None)
            if row.select(".diff"):
                self._compare_change("Decided", version, row)

    def _compare_excerpt(self, version: bytes, excerpt: Element) -> None:
        """A long text is shown by its first whole words, and a last line that leads to the rest."""
        shown = " ".join(excerpt.read()[:-1]).split()
        if shown != (read_words(self._c, version).text or "").split()[: len(shown)]:
            self.problems.append("Decided shows another beginning than that of the version")

    async def read_ballots(self) -> None:
        """Read the pages of the votes that would adopt a text. They must show that version and no other."""
        c = self._c
        texts = {tuple(list_lines(read_words(c, id).text)) for id in c.council.discussion.proposal_of} - {()}
        for ballot in c.council.ballot_box.ballots.values():
            if ballot.adopts not in c.council.discussion.proposal_of:
                continue
            page = await self._open(f"/b/{format_operation_id(ballot.id)}")
            shown = [one for one in page.select(".doc") if tuple(one.read()) in texts]
            can_vote = any(form.attributes.get("data-act") == "vote" for form in page.select("form"))
            for text in shown:
                self._compare_frame("a vote's page", ballot.adopts, text.closest("section") or text.closest("details"))
            if can_vote and not (shown or c.council.erased(ballot.adopts)):
                self.problems.append("a vote's page does not show the text that the vote would adopt")

    async def read_meetings(self, proposals: list[Proposal]) -> None:
        """Chair each meeting in progress, and call up every proposal on its agenda."""
        for meeting in self._c.council.meetings.all():
            path = f"/meet/{format_operation_id(meeting.id)}"
            if get_stage(meeting, self._c.world.clock) != "on":
                continue
            for gesture in ({"does": "come", "what": "room"}, {"does": "lead"}):
                assert (await self._gesture(f"{path}/live", gesture))[0] == 200
            for proposal in proposals:
                _, reply = await self._gesture(
                    f"{path}/live", {"does": "point", "what": format_operation_id(proposal.id)}
                )
                if reply.get("rule") != "meeting-point":
                    await self.read_forms(path, "a meeting's page")

    def _compare_frame(self, where: str, version: bytes, frame: Element, signed: Iterable[bytes] = ()) -> None:
        """Compare the first heading and the first text within an element with a version, and look for its author.

        signed: all versions that the same press signs. Those with equal words are one text, so one author is enough.
        """
        title = next((one for tag in ("h1", "h2", "summary") for one in frame.select(tag)), None)
        renamed = [row for row in frame.select("li") if row.read()[:1] == ["Title:"] and "settled" not in row.classes]
        title = renamed[0].select(".said")[0] if renamed else title
        is_change = frame.select(".diff") and not frame.select(".doc")
        self._compare(where, version, title, None if is_change else frame.select(".doc")[:1])
        if is_change:
            self._compare_change(where, version, frame)
        equal = [one for one in (version, *signed) if read_words(self._c, one) == read_words(self._c, version)]
        if not any(get_version(self._c, one).author == self.me or self._names_author(one, frame) for one in equal):
            self.problems.append(f"{where} does not name the author of a version")

    def _compare(self, where: str, version: bytes, title: Element | None, texts: list[Element] | None) -> None:
        """Compare a title and a text on a page with those of a version, unless a part of the version was erased.

        texts: empty if the title is also the text, None if the page only has the title.
        """
        words, heading = read_words(self._c, version), "".join(title.read()) if title else ""
        if self._c.council.erased(version):
            return
        if heading not in ([words.title] if words.title else _NO_TITLE):
            self.problems.append(f"{where} shows a version under a title that was not signed with it: {heading}")
        if texts is not None and ([line for one in texts for line in one.read()] or [heading]) != list_lines(
            words.text
        ):
            self.problems.append(f"{where} shows another text than that of the version")

    def _compare_change(self, where, version, frame):
        """A change shows only the version's words as added, and every word that an amendment brings into force."""
        c, proposal = self._c, get_proposal(self._c, version)
        rows = [row for row in frame.select(".diff")[0].select("li") if "settled" not in row.classes]
        added = set(
            re.findall(r"\w+", " ".join(line for row in rows for one in row.select("ins") for line in one.read()))
        )
        new, old = (
            set(re.findall(r"\w+", " ".join(map(str, read_words(c, id)))))
            for id in (version, find_text(c, proposal).id)
        )
        if added - new:
            self.problems.append(f"{where} shows a change that the version does not make")
        if where != "Decided" and c.council.head.in_force(proposal.id) and new - old - added - {"None"}:
            self.problems.append(f"{where} does not show all that an amendment changes")

    def _find_blocks(self, where, version, element):
        for who in list_blockers(self._c, version):
            if f"{self._c.shown_as(who)} cannot live with it" not in " ".join(element.read()):
                self.problems.append(f"{where} asks about a version without showing a block")

    def _names_author(self, version, element):
        return any(self._c.shown_as(who) in " ".join(element.read()) for who in list_authors(self._c, version))

    def _list_forms(self, page: Element) -> list[Element]:
        """List the forms that agree to a version, or to a motion that would adopt one."""
        council = self._c.council
        versions = {*council.discussion.proposal_of}
        versions |= {id for id, one in council.pending().motions.items() if hasattr(one.effect, "version")}
        return [
            form
            for form in page.select("form")
            if form.attributes.get("data-act") in ("agree", "paperAgree")
            and parse_operation_id(form.attributes["data-what"].split()[0]) in versions
        ]

    async def _press(self, where: str, form: Element) -> set[bytes]:
        """Return the versions that a form would sign, from the plans that its script requests."""
        versions = set[bytes]()
        request = {key: form.attributes.get(f"data-{key}") for key in ("holds", "voter", "seen")}
        for what in form.attributes["data-what"].split():
            status, plan = await self._post(f"/agree/{what}", request)
            if status == 200:
                versions |= list_plan_versions(self._c, msgspec.convert(plan, AgreeingAnswer))
            else:
                self.problems.append(f"the button of {where} is refused ({plan.get('rule')})")
        return versions

    async def _gesture(self, path, fields):
        return await press_gesture(self._hall, self._actor.person, path, fields, self._actor.device)

    async def _post(self, path: str, payload: object) -> tuple[int, dict[str, object]]:
        return await self._hall.press(self._actor.person, path, payload, device=self._actor.device)

    async def _open(self, path: str) -> Element:
        status, html = await self._hall.asks(self._actor.person, path, device=self._actor.device)
        assert status < 400, (status, path)
        return parse_page(html)
