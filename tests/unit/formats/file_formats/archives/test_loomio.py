"""Tests of reading exports of Loomio, a website for group decisions.

Every version gives the same discussions, and what was deleted there stays deleted.
"""

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.formats.file_formats.archives.entry import MAX_PAGE_BYTES, ArchiveEntry, parse_page, split_pages
from folkmoot.formats.file_formats.archives.reader import read_source
from folkmoot.formats.file_formats.archives.source import Source
from folkmoot_protocol.errors import Malformed
from tests.support.files.loomio_exports import VERSIONS, Version, write_export
from tests.support.files.workbooks import build_xlsx, xlsx_sheet
from tests.support.harness.strategies import letters
from tests.support.harness.table_tests import for_each_row


def encode_records(*records: tuple[str, dict[str, Any]]) -> bytes:
    return "\n".join(json.dumps({"table": table, "record": record}) for table, record in records).encode()


def read_records(*records: tuple[str, dict[str, Any]]) -> Source:
    return read_source([("export.json", encode_records(*records))])


def summarize_posts(entry: ArchiveEntry) -> list[tuple[int, str, str]]:
    return [(one.depth, one.by, one.text) for one in entry.posts]


GROUP = ("groups", {"id": 1, "name": "Mill", "parent_id": None})
ANA, BEN = (
    ("users", {"id": number, "name": name, "email": "x@example.org"}) for number, name in ((1, "Ana"), (2, "Ben"))
)
ROOF = {"id": 5, "title": "Roof", "author_id": 1, "description": "<p>It leaks.</p>", "description_format": "html", "created_at": "2019-05-03T10:00:00.000Z"}  # fmt: skip


@pytest.mark.slow
@pytest.mark.parametrize("version", VERSIONS)
def test_a_whole_group_is_read_from_every_version(version: Version) -> None:
    source = read_source([("mill.json", write_export(40, version, odd=False))])
    assert source.title == "Mill Lane"
    (group,) = source.groups
    assert len(group.entries) == 40
    assert len(source.people) == 20
    assert not source.left_out["lost"] + source.left_out["deleted"]
    assert sum(one.kind == "outcome" for entry in group.entries for one in entry.posts) > 5
    assert all(entry.day for entry in group.entries)


@pytest.mark.parametrize(
    "where",
    [
        ({"group_id": 1}, {"discussion_id": 5}, {"discussion_id": 5, "parent_id": 7}),
        ({"group_id": 1}, {"discussion_id": 5, "parent_type": "Discussion", "parent_id": 5}, {"discussion_id": 5, "parent_type": "Comment", "parent_id": 7}),
        ({"topic_id": 9}, {"parent_type": "Discussion", "parent_id": 5}, {"parent_type": "Comment", "parent_id": 7}),
    ],
)  # fmt: skip
def test_replies_are_nested_below_their_parents(where: tuple[dict[str, Any], ...]) -> None:
    at, first, second = where
    source = read_records(
        GROUP,
        ANA,
        BEN,
        ("topics", {"id": 9, "group_id": 1, "topicable_type": "Discussion", "topicable_id": 5}),
        ("comments", {"id": 8, "user_id": 1, "body": "Tomorrow?", "created_at": "2019-05-05", **second}),
        ("comments", {"id": 9, "user_id": 3, "body": "", "created_at": "2019-05-06", **first}),
        ("comments", {"id": 7, "user_id": 2, "body": "I can **help**.", "created_at": "2019-05-04", **first}),
        ("discussions", ROOF | at),
    )
    (entry,) = source.groups[0].entries
    assert (entry.title, entry.day) == ("Roof", "2019-05-03")
    assert summarize_posts(entry) == [
        (0, "Ana", "It leaks."),
        (1, "Ben", "I can help."),
        (2, "Ana", "Tomorrow?"),
        (1, "", ""),
    ]


def test_deleted_records_and_their_contents_are_left_out() -> None:
    gone = {"discarded_at": "2020-01-01"}
    source = read_records(
        GROUP,
        ("discussions", ROOF | {"group_id": 1}),
        ("discussions", ROOF | gone | {"id": 6, "group_id": 1, "title": "Secret"}),
        ("comments", {"id": 7, "discussion_id": 5, "body": "insult", "created_at": "1"} | gone),
        ("comments", {"id": 8, "discussion_id": 5, "parent_id": 7, "body": "Calm down.", "created_at": "2"}),
        ("comments", {"id": 9, "discussion_id": 6, "body": "also secret", "created_at": "3"}),
        ("polls", {"id": 1, "discussion_id": 6, "group_id": 1, "title": "Secret poll"}),
        ("comments", {"id": 10, "discussion_id": 77, "body": "of another group", "created_at": "4"}),
    )
    (entry,) = source.groups[0].entries
    assert [one.text for one in entry.posts] == ["It leaks.", "Calm down."]
    assert [one.depth for one in entry.posts] == [0, 1]
    assert (source.left_out["deleted"], source.left_out["lost"]) == (4, 1)


def test_a_poll_has_its_result_reasons_and_outcome() -> None:
    source = read_records(
        GROUP,
        ANA,
        BEN,
        ("polls", {"id": 1, "key": "p", "group_id": 1, "title": "New roof?", "details": "By June", "author_id": 1, "created_at": "2020-02-02"}),
        ("poll_options", {"id": 4, "poll_id": 1, "name": "disagree", "priority": 2, "total_score": 0}),
        ("poll_options", {"id": 3, "poll_id": 1, "name": "agree", "priority": 1, "total_score": 12}),
        ("stances", {"id": 1, "poll_id": 1, "participant_id": 2, "reason": "It is time.", "latest": True, "created_at": "2"}),
        ("stances", {"id": 2, "poll_id": 1, "participant_id": 1, "reason": "Changed my mind", "latest": False, "created_at": "3"}),
        ("stance_choices", {"id": 1, "stance_id": 1, "poll_option_id": 3, "score": 1}),
        ("outcomes", {"id": 1, "poll_id": 1, "author_id": 1, "statement": "Ana asks a company.", "created_at": "4"}),
        ("comments", {"id": 1, "parent_type": "Stance", "parent_id": 1, "user_id": 1, "body": "Thanks", "created_at": "5"}),
    )  # fmt: skip
    (entry,) = source.groups[0].entries
    assert [(one.kind, one.title) for one in entry.posts] == [
        ("poll", "New roof?"),
        ("vote", "Agree"),
        ("", ""),
        ("vote", ""),
        ("outcome", ""),
    ]
    assert summarize_posts(entry) == [
        (0, "Ana", "By June\n\nAgree: 12\nDisagree: 0"),
        (1, "Ben", "It is time."),
        (2, "Ana", "Thanks"),
        (1, "Ana", "Changed my mind"),
        (1, "Ana", "Ana asks a company."),
    ]
    assert [one.notes for one in entry.posts] == [(), (), (), ("changed",), ()]


def test_poll_totals_are_computed_for_older_exports() -> None:
    source = read_records(
        GROUP,
        ("polls", {"id": 1, "group_id": 1, "title": "New roof?"}),
        *(
            ("poll_options", {"id": number, "poll_id": 1, "name": name})
            for number, name in ((3, "agree"), (4, "block"))
        ),
        *(("stances", {"id": number, "poll_id": 1, "latest": number < 3}) for number in (1, 2, 3)),
        *(("stance_choices", {"stance_id": number, "poll_option_id": 3, "score": 1}) for number in (1, 2, 3)),
    )
    assert source.groups[0].entries[0].posts[0].text == "Agree: 2\nBlock: 0"


def test_restricted_groups_are_marked_as_closed() -> None:
    source = read_records(
        ("groups", {"id": 2, "name": "Garden", "parent_id": 1, "parent_members_can_see_discussions": True}),
        ("groups", {"id": 3, "name": "Conflicts", "parent_id": 1, "parent_members_can_see_discussions": False}),
        GROUP,
        *(("discussions", ROOF | {"id": one, "group_id": one}) for one in (1, 2, 3, 4)),
        ("discussions", ROOF | {"id": 5}),
    )
    assert [(one.name, one.is_closed) for one in source.groups] == [("Mill", False), ("Garden", False), ("Conflicts", True), ("", True), ("", True)]  # fmt: skip


def test_an_interrupted_download_and_files_saved_by_editors_are_read() -> None:
    data = write_export(10, odd=False)
    cut = read_source([("mill.json", data[:-40])])
    assert (len(cut.groups[0].entries), cut.left_out["damaged"]) == (10, 1)
    whole = read_source([("mill.json", data)])
    saved = b"[" + b",".join(data.splitlines()) + b"]"
    for other in (b"\xef\xbb\xbf" + data, data.replace(b"\n", b"\r\n"), data.decode().encode("utf-16"), saved):
        assert read_source([("mill.json", other)]) == whole


def test_the_csv_export_gives_the_same_discussions() -> None:
    table = """Export for Mill
""
"Groups (1)"
Id,Key,Name,Description,Created at
1,mill,Mill,,2019-01-01 10:00:00 UTC

"Memberships (1)"
Group,User,User name,User email,Admin,Created at,Accepted at
1,1,Ana,ana@example.org,true,2019-01-01 10:00:00 UTC,

"Discussions (1)"
Id,{place}Author,Author name,Title,Description,Created at
5,{one}1,Ana,Roof,<p>It leaks.</p>,2019-05-03 10:00:00 UTC

"Comments (1)"
Id,Group,{where},Author,Author name,Title,Author name,Body,Created at
7,1,{one_}2,Ben,Roof,Ben,"I can
help, too.",2019-05-04 10:00:00 UTC
"""
    for values in (
        {"place": "Group,", "one": "1,", "where": "Discussion", "one_": "5,"},
        {"place": "Topic,", "one": "9,", "where": "Topic", "one_": "9,"},
    ):
        source = read_source([("mill.csv", table.format(**values).encode())])
        (entry,) = source.groups[0].entries
        assert (source.title, entry.title, entry.day) == ("Mill", "Roof", "2019-05-03")
        assert summarize_posts(entry) == [(0, "Ana", "It leaks."), (1, "Ben", "I can\nhelp, too.")]
        assert source.people == ["Ana"]


SUBGROUPS = """Export for Mill
Groups (2)
Id,Name
2,Care
1,Mill
Memberships (0)
Discussions (3)
Id,{place},Title
5,1,Roof
6,2,A quarrel
7,{silent},No replies
Comments (2)
Id,Group,{parent},Body
1,1,{roof},Slate
2,2,{quarrel},Among us
"""
NEWER_CSV = SUBGROUPS.format(place="Topic", parent="Topic", silent=3, roof=1, quarrel=2)


def test_only_the_main_group_of_a_csv_export_is_open() -> None:
    older = SUBGROUPS.format(place="Group", parent="Discussion", silent=1, roof=5, quarrel=6)
    for text, expected in (
        (older, [("Mill", False, ["Roof", "No replies"]), ("Care", True, ["A quarrel"])]),
        (NEWER_CSV, [("Mill", False, ["Roof"]), ("Care", True, ["A quarrel"]), ("", True, ["No replies"])]),
        (older.replace("Export for Mill", ""), [("Care", True, ["A quarrel"]), ("Mill", True, ["Roof", "No replies"])]),
    ):
        source = read_source([("mill.csv", text.encode())])
        assert [(one.name, one.is_closed, [entry.title for entry in one.entries]) for one in source.groups] == expected
        assert source.is_privacy_unknown
        assert not any(group.files for group in source.groups)


def test_export_in_another_format_is_not_imported_as_a_document() -> None:
    lines = NEWER_CSV.splitlines()
    for file in (
        ("mill.txt", NEWER_CSV.encode()),
        ("mill.html", "".join(f"<h2>{line}</h2>" for line in lines).encode()),
        ("mill.xlsx", build_xlsx(xlsx_sheet([line.split(",") for line in lines]))),
    ):
        with pytest.raises(Malformed, match="as JSON"):
            read_source([file])


def read_poll(kind: str, scores: list[int], names: tuple[str, ...] = ("Oak", "Elm", "Ash"), **poll: Any) -> list[Any]:
    """Return `(title, text, notes)` for the posts of a poll with one vote."""
    source = read_records(
        GROUP,
        ("users", {"id": 1, "name": "Ana", "time_zone": "America/Lima"}),
        ("polls", {"id": 1, "group_id": 1, "author_id": 1, "title": "Tree", "poll_type": kind, **poll}),
        *(("poll_options", {"id": id, "poll_id": 1, "name": name}) for id, name in enumerate(names)),
        ("stances", {"id": 1, "poll_id": 1, "participant_id": 1, "reason": "Shade"}),
        *(
            ("stance_choices", {"stance_id": 1, "poll_option_id": id, "score": score})
            for id, score in enumerate(scores)
        ),
    )
    return [(post.title, post.text, post.notes) for post in source.groups[0].entries[0].posts]


@for_each_row(
    "kind, scores, totals, total_notes, choice, vote_notes",
    [
        ("meeting", [0, 2, 1], (0, 2, 1), ("time-points",), "Elm, (Ash)", ("if-need-be",)),
        ("meeting", [0, 0, 0], (0, 0, 0), ("time-points",), "", ("none",)),
        ("score", [-1, 5, 0], (-1, 5, 0), ("points",), "Elm: 5, Ash: 0, Oak: -1", ()),
        ("dot_vote", [1, 7, 0], (1, 7, 0), ("points",), "Elm: 7, Oak: 1", ()),
        ("ranked_choice", [1, 3, 2], (1, 3, 2), ("points",), "1. Elm, 2. Ash, 3. Oak", ()),
        ("stv", [3, 1, 2], (0, 1, 0), ("first-preferences",), "1. Elm, 2. Ash, 3. Oak", ()),
        ("poll", [1, 0, 1], (1, 0, 1), (), "Oak, Ash", ()),
    ],
)
def test_scores_mean_what_they_mean_in_their_type_of_poll(
    kind, scores, totals, total_notes, choice, vote_notes
) -> None:
    text = "Oak: {}\nElm: {}\nAsh: {}".format(*totals)
    assert read_poll(kind, scores) == [("Tree", text, total_notes), (choice, "Shade", vote_notes)]


def test_times_of_a_poll_name_their_zone() -> None:
    for zone, shown in (
        ("Asia/Tokyo", "2021-07-02 07:30 Asia/Tokyo"),
        (None, "2021-07-01 17:30 America/Lima"),
        ("Middle/Earth", "2021-07-01 22:30 UTC"),
    ):
        posts = read_poll("meeting", [2], ("2021-07-01T22:30:00.000Z",), custom_fields={"time_zone": zone})
        assert (posts[0][1], posts[1][0]) == (f"{shown}: 2", shown)


def test_votes_that_an_open_poll_hides_are_left_out() -> None:
    for hiding in (
        {"hide_results": "until_closed"},
        {"hide_results": "until_vote"},
        {"hide_results_until_closed": True},
    ):
        assert read_poll("poll", [1], **hiding) == [("Tree", "Oak\nElm\nAsh", ("hidden",))]
        assert len(read_poll("poll", [1], closed_at="2021-01-01", **hiding)) == 2
    assert [post[2] for post in read_poll("poll", [1], hide_results="off", closing_at="2021-01-01")] == [("open",), ()]


def test_without_titles_the_beginning_of_the_text_is_the_title() -> None:
    source = read_records(GROUP, ("discussions", ROOF | {"title": None, "group_id": 1}))
    assert source.groups[0].entries[0].title == "It leaks."
    with pytest.raises(Malformed, match="no discussions"):
        read_records(GROUP, ANA)


JSON = st.recursive(
    st.none() | st.booleans() | st.integers(-5, 12) | st.text(letters, max_size=6), lambda inner: st.lists(inner, max_size=3), max_leaves=4
)  # fmt: skip


@pytest.mark.slow
@given(
    st.lists(
        st.tuples(
            st.sampled_from(["groups", "users", "discussions", "topics", "comments", "polls", "stances", "outcomes"]),
            st.dictionaries(
                st.sampled_from(["id", "group_id", "topic_id", "discussion_id", "parent_id", "parent_type", "poll_id", "user_id", "body", "title", "created_at", "attachments", "topicable_id", "topicable_type", "discarded_at", "latest"]),
                JSON | st.sampled_from(["Comment", "Discussion", "Poll", "Stance"]),
            ),
        ),
        max_size=12,
    )
)  # fmt: skip
def test_arbitrary_records_give_entries_or_are_refused(records: list[tuple[str, dict[str, Any]]]) -> None:
    try:
        source = read_records(*records)
    except Malformed:
        return
    for entry in [entry for group in source.groups for entry in group.entries]:
        assert entry.posts
        assert all(len(page.encode()) <= MAX_PAGE_BYTES for page in split_pages(entry))


@given(st.lists(st.text(letters, max_size=40).map(lambda text: text * 900), min_size=1, max_size=4))
def test_pages_contain_every_character_once(written: list[str]) -> None:
    from folkmoot.formats.file_formats.archives.entry import ArchivedPost

    pages = split_pages(ArchiveEntry("Long", "x", [ArchivedPost(one, by="Ana") for one in written]))
    assert all(len(page.encode()) <= MAX_PAGE_BYTES for page in pages)
    restored = "".join(post.text for page in pages for post in parse_page(page).posts)
    assert "".join(restored.split()) == "".join("".join(written).split())


def test_reasons_in_anonymous_polls_are_kept_without_their_voters() -> None:
    poll = {"id": 7, "title": "Slate?", "author_id": 1, "anonymous": True, "created_at": "2019-05-03T10:00:00.000Z"}
    cast = {"id": 3, "poll_id": 7, "participant_id": 2, "reason": "Too dear.", "cast_at": "2019-05-04T11:12:00.000Z"}
    source = read_records(
        GROUP,
        ANA,
        BEN,
        ("polls", {**poll, "group_id": 1}),
        ("poll_options", {"id": 1, "poll_id": 7, "name": "agree"}),
        ("stances", cast),
        ("anonymous_ballots", {"id": "a-b", "poll_id": 7}),
        ("anonymous_ballot_choices", {"anonymous_ballot_id": "a-b", "poll_option_id": 1}),
        ("legacy_anonymous_vote_reasons", {"anonymous_ballot_id": "a-b", "body": "It lasts."}),
    )
    votes = {(one.by, one.time, one.title, one.text) for one in source.groups[0].entries[0].posts[1:]}
    assert votes == {("", "2019-05-03T10:00Z", "", "Too dear."), ("", "2019-05-03T10:00Z", "Agree", "It lasts.")}
