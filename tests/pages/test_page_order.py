"""Tests of the layout of vote and proposal pages: the question, then its answers, then the next step."""

import re

from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, RunningHall
from tests.pages.raw_requests import send_request
from tests.support.councils.small_councils import Person
from tests.support.pages.served_html import fetch_html


def assert_in_order(page: str, *parts: str) -> None:
    """Assert that each of these parts appears on the page exactly once, in this order."""
    assert [page.count(part) for part in parts] == [1] * len(parts)
    assert sorted(parts, key=page.index) == list(parts)


def mark_affected(hall: RunningHall, who: Person, on: str, text: str) -> None:
    body = {"on": parse_operation_id(on), "touched": True, "text": 0}
    hall.node.say(who, hall.world.council.id, "talk.touch", body, [text], [on])


def test_question_about_being_affected_is_one_line_below_the_answers(hall: RunningHall) -> None:
    vote = hall.asks("Do we wash the stairs?")
    question, page = "<details><summary>Does this strongly affect you?</summary>", fetch_html(hall, BEN, vote)
    assert_in_order(page, "<h1", 'data-act="vote"', question)
    assert "strongly" not in page[: page.index(question)]
    # Statements come before the answers; one's own can be taken back below them.
    on = vote.rpartition("/")[2]
    mark_affected(hall, CLEO, on, "My knee hurts on wet stone.")
    above, _, below = fetch_html(hall, BEN, vote).partition('data-act="vote"')
    assert_in_order(above, "<h1", "is strongly affected", "My knee hurts")
    assert question in below
    mine = fetch_html(hall, CLEO, vote).partition('data-act="vote"')[2]
    assert_in_order(mine[: mine.index('data-act="untouch"')], "This strongly affects you.", "My knee hurts")
    assert not re.search("<summary>Does this strongly affect", mine)


def test_next_item_follows_right_after_an_answer(hall: RunningHall) -> None:
    """After someone has answered one item, the page leads to the next one, which can be of another kind.

    After a vote a proposal follows here, and after an agreement a vote.
    """
    vote, text = hall.asks("Do we wax the floor?"), hall.proposes(BEN, "A tin of wax", "From the chemist.")
    ballot = vote.rpartition("/")[2]
    cast = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
    hall.node.say(BEN, hall.world.council.id, "ballot.cast", cast, needs=[ballot])
    assert_in_order(fetch_html(hall, BEN, vote), "voted.</b>", 'value="yes" required checked', "Your “Yes”", "Next:")
    assert_in_order(
        fetch_html(hall, BEN, text),
        "You agree. Now it is up to the others.",
        "Next:",
        "Withdraw my agreement",
        "Discussion",
    )
    # Only the author is informed that the question has been published.
    sent = "All 3 of us can see the question under “Now”."
    assert [sent in fetch_html(hall, who, vote) for who in (ADA, CLEO)] == [True, False]
    # People who have not answered yet are not led to another page.
    assert "Next:" not in fetch_html(hall, CLEO, vote) + fetch_html(hall, CLEO, text)


def test_missing_voters_are_listed_in_the_menu(hall: RunningHall) -> None:
    vote = hall.asks("Do we air the cellar?")
    ballot = vote.rpartition("/")[2]
    cast = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
    hall.node.say(BEN, hall.world.council.id, "ballot.cast", cast, needs=[ballot])
    names = re.compile(r'<h2>([^<]*)</h2><p dir="auto">([^<]*)</p>')
    summary, missing = names.findall(fetch_html(hall, BEN, vote, start='id="bar"'))[0]
    assert summary == "Who has not voted?"
    assert "Cleo" in missing
    assert "Ben" not in missing
    summary, missing = names.findall(fetch_html(hall, CLEO, vote, start='id="bar"'))[0]
    assert summary == "Who has not voted?"
    assert missing.startswith("you")


def test_chat_preview_shows_only_public_information(hall: RunningHall) -> None:
    """Chat programs send different Accept headers, and show a preview only if the page is not refused."""
    vote = hall.asks("Do we ask Tom to leave?").removeprefix(hall.url)
    agents = ("WhatsApp/2.23.20.0 A", "TelegramBot (like TwitterBot)", "facebookexternalhit/1.1 Facebot Twitterbot/1.0")
    pages = [
        send_request(hall, "GET", path, user_agent=agent, accept="*/*")
        for path in (vote, "/c/nothing/b/x", "/")
        for agent in agents
    ]
    assert {page.status for page in pages} == {200}
    (shown,) = {page.said for page in pages}
    assert b'<meta property="og:title" content="Our pages">' in shown
    assert b'<meta property="og:description"' in shown
    assert b"Tom" not in shown
    assert b"Mill Lane" not in shown
    assert send_request(hall, "GET", vote, accept="text/html").status == 403
