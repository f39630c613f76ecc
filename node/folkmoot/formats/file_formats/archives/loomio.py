"""Read an export of Loomio: one JSON object per line, `{"table": ..., "record": {...}}`.

The records are rows of Loomio's database, so their columns differ between its versions. This reads those since 2018:
comments belong to a `discussion_id`, to another record (`parent_type`), or to a topic.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

import msgspec

from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed

from .entry import ArchivedPost, ArchiveEntry, shorten_title
from .html_text import convert_html, convert_markdown
from .loomio_polls import LoomioPoll
from .loomio_records import Record, Records, get_id, get_number, get_text, group_by
from .source import Source, SourceGroup

_COLUMNS: Final = {
    "groups": "id name full_name parent_id parent_members_can_see_discussions is_visible_to_parent_members type",
    "users": "id name username bot deactivated_at time_zone",
    "memberships": "group_id user_id accepted_at archived_at revoked_at user_name",
    "discussions": "id key group_id topic_id author_id author_name title description description_format created_at discarded_at attachments",
    "topics": "id group_id topicable_type topicable_id discarded_at",
    "topic_items": "itemable_type itemable_id topic_id",
    "events": "eventable_type eventable_id discussion_id",
    "comments": "id discussion_id topic_id parent_type parent_id user_id author_id author_name body body_format created_at discarded_at attachments",
    "polls": "id key group_id discussion_id topic_id author_id author_name title details details_format created_at closed_at discarded_at attachments poll_type anonymous closing_at hide_results hide_results_until_closed custom_fields",
    "poll_options": "id poll_id name priority total_score voter_count",
    "outcomes": "id poll_id author_id author_name statement statement_format created_at latest attachments",
    "stances": "id poll_id participant_id author_name reason reason_format latest cast_at created_at revoked_at redacted_at attachments none_of_the_above",
    "stance_choices": "stance_id poll_option_id score",
    "anonymous_ballots": "id poll_id none_of_the_above",
    "anonymous_ballot_choices": "anonymous_ballot_id poll_option_id score",
    "legacy_anonymous_vote_reasons": "anonymous_ballot_id body",
    "attachments": "record_type record_id filename",
    "documents": "model_type model_id title",
}
"""The columns of each table that are read. All others, such as email addresses, are dropped at once."""
_COLUMN_SETS: Final = {table: frozenset(columns.split()) for table, columns in _COLUMNS.items()}
_TABLE_KEY: Final = re.compile(rb'"table"\s*:\s*"\w+"')
_SAMPLE_BYTES: Final = 1 << 16
_MAX_ID: Final = 40
"""The characters of a post's id that are kept, enough for a UUID. Each page of a long post repeats them."""
_Key = tuple[str, str]
"""The type and the id of a record that has a place in a discussion, such as `("Comment", "17")`."""


def is_loomio_export(data: bytes) -> bool:
    """Return whether a file begins like an export of Loomio."""
    return data.lstrip(b"\xef\xbb\xbf \t\r\n")[:1] in (b"{", b"[") and bool(_TABLE_KEY.search(data[:_SAMPLE_BYTES]))


def read_loomio_export(data: bytes) -> Source:
    """Return the discussions and polls in an export of Loomio. Raises `Malformed` if it has none."""
    records, damaged = _read_records(data)
    source = build_threads(records)
    if damaged:
        source.left_out["damaged"] = damaged
    return source


def _read_records(data: bytes) -> tuple[Records, int]:
    """Return the records by table, and how many lines are not JSON, such as the last one of an interrupted download."""
    tables = {table: list[dict[str, Any]]() for table in _COLUMN_SETS}
    damaged = 0
    for item in _decode_items(data):
        if item is None:
            damaged += 1
            continue
        table, record = (item.get("table"), item.get("record")) if isinstance(item, dict) else (None, None)
        if isinstance(table, str) and table in _COLUMN_SETS and isinstance(record, dict):
            wanted = _COLUMN_SETS[table]
            tables[table].append(
                {name: value for name, value in record.items() if name in wanted and value is not None}
            )
    return tables, damaged


def _decode_items(data: bytes) -> Iterator[Any]:
    """Yield the JSON value on each line of a Loomio export, or None for a line that is not valid JSON.

    A file that is one JSON list is read too, since some editors save the lines that way.
    """
    data = data.removeprefix(b"\xef\xbb\xbf")
    if data.lstrip()[:1] == b"[":
        try:
            items = msgspec.json.decode(data)
        except (msgspec.DecodeError, RecursionError):
            items = [None]
        yield from items
        return
    for line in data.splitlines() if b"\n" not in data else data.split(b"\n"):
        if line.strip():
            try:
                yield msgspec.json.decode(line)
            except (msgspec.DecodeError, RecursionError):
                yield None


def build_threads(records: Records) -> Source:
    """Return the discussions and polls in a Loomio export's records, by group. Raises `Malformed` if it has none."""
    return _ThreadBuilder(records).build()


class _ThreadBuilder:
    """Combines the records of an export of Loomio, such as discussions, posts and votes, into archive entries."""

    def __init__(self, records: Records) -> None:
        self._records = records
        self._users = {get_id(row): row for row in records.get("users", ())}
        self._source = Source()
        self._posts: dict[_Key, ArchivedPost] = {}
        self._order: dict[_Key, tuple[str, int]] = {}
        self._answers: dict[_Key, list[_Key]] = {}
        self._files = self._collect_files()
        self._topics = {get_id(row): row for row in records.get("topics", ())}
        self._roots_by_topic: dict[str, _Key] = {}
        self._deleted: set[_Key] = set()

    def build(self) -> Source:
        """Return the export's discussions and polls as archive entries, by group.

        Raises `Malformed` if there are none.
        """
        roots = dict(self._list_discussions())
        roots |= self._add_polls(roots)
        self._add_comments(roots)
        groups = self._build_groups()
        for root, (record, group) in sorted(
            roots.items(), key=lambda item: (get_text(item[1][0], "created_at"), item[0])
        ):
            groups.setdefault(group, SourceGroup("", is_closed=True)).entries.append(self._build_entry(root, record))
        self._source.groups = [item for item in groups.values() if item.entries]
        if not self._source.groups:
            raise Malformed("archive.empty", "The export has no discussions and no polls. Export the group again.")
        self._source.title = next(iter(groups.values())).name
        self._source.people, self._source.former_people = self._list_people()
        self._source.left_out["files"] = sum(map(len, self._files.values()))
        return self._source

    def _build_groups(self) -> dict[str, SourceGroup]:
        """Return the Loomio groups by id, the main group first.

        Guest groups are left out: a thread without a real group was visible only to its participants.
        """
        known = {
            get_id(group): group for group in self._records.get("groups", ()) if get_text(group, "type") != "GuestGroup"
        }
        # The sort is stable, so it only moves the main group to the front.
        ordered = sorted(known.items(), key=lambda item: "parent_id" in item[1])
        return {
            id: SourceGroup(
                shorten_title(get_text(group, "name") or get_text(group, "full_name")),
                is_closed=len(known) > 1
                and "parent_id" in group
                and not group.get("parent_members_can_see_discussions"),
            )
            for id, group in ordered
        }

    def _is_deleted(self, key: _Key, record: Record) -> bool:
        """Return whether a post, poll or discussion was deleted in Loomio, and if so add its key to `_deleted`.

        The export may still contain the text of such a record.
        """
        topic = self._topics.get(get_text(record, "topic_id"), {})
        if record.get("discarded_at") or topic.get("discarded_at"):
            self._deleted.add(key)
        return key in self._deleted

    def _get_group(self, record: Record) -> str:
        topic = self._topics.get(get_text(record, "topic_id"), {})
        return get_text(record, "group_id") or get_text(topic, "group_id")

    def _list_discussions(self) -> Iterator[tuple[_Key, tuple[Record, str]]]:
        for record in self._topics.values():
            self._roots_by_topic[get_id(record)] = (
                get_text(record, "topicable_type"),
                get_text(record, "topicable_id"),
            )
        for record in self._records.get("discussions", ()):
            key = ("Discussion", get_id(record))
            if topic := get_text(record, "topic_id"):
                self._roots_by_topic.setdefault(topic, key)
            if not self._is_deleted(key, record):
                self._add_post(key, None, record, self._read_body(key, record, "description"), "author_id")
                yield key, (record, self._get_group(record))

    def _add_polls(self, roots: Mapping[_Key, object]) -> dict[_Key, tuple[Record, str]]:
        """Add each Loomio poll to the threads being built, as a post with its votes and outcome as replies.

        Return the polls that belong to no discussion, as a dict from the poll's key to its record and its group's id.

        roots: the discussions, by their keys.
        """
        options = group_by(self._records.get("poll_options", ()), "poll_id")
        outcomes = group_by(self._records.get("outcomes", ()), "poll_id")
        stances = group_by(self._records.get("stances", ()), "poll_id")
        choices = group_by(self._records.get("stance_choices", ()), "stance_id")
        stances |= {
            poll: [*stances.get(poll, ()), *ballots]
            for poll, ballots in group_by(self._list_anonymous_votes(), "poll_id").items()
        }
        choices |= group_by(self._records.get("anonymous_ballot_choices", ()), "anonymous_ballot_id")
        polls = {("Poll", get_id(poll)): poll for poll in self._records.get("polls", ())}
        standalone: dict[_Key, tuple[Record, str]] = {}
        for key, poll in polls.items():
            parent: _Key | None = ("Discussion", get_text(poll, "discussion_id"))
            if parent not in roots and parent not in self._deleted:
                parent = self._roots_by_topic.get(get_text(poll, "topic_id"))
            if parent in self._deleted:
                self._deleted.add(key)
            if self._is_deleted(key, poll):
                continue
            if parent == key or (parent not in roots and parent not in polls):
                parent = None
                standalone[key] = (poll, self._get_group(poll))
            author = self._users.get(get_text(poll, "author_id"), {})
            wording = LoomioPoll(poll, options.get(get_id(poll), ()), author)
            votes = [(stance, choices.get(get_id(stance), [])) for stance in stances.get(get_id(poll), ())]
            totals, notes = wording.format_totals([chosen for stance, chosen in votes if _is_counted(stance)])
            text = "\n\n".join(filter(None, [self._read_body(key, poll, "details"), totals]))
            self._add_post(key, parent, poll, text, "author_id", "poll", get_text(poll, "title"), notes)
            for stance, chosen in votes:
                self._add_vote(key, wording, _hide_voter(stance, poll) if poll.get("anonymous") else stance, chosen)
            for outcome in outcomes.get(get_id(poll), ()):
                outcome_key = ("Outcome", get_id(outcome))
                text = self._read_body(outcome_key, outcome, "statement")
                notes = [] if outcome.get("latest", True) else ["changed"]
                self._add_post(outcome_key, key, outcome, text, "author_id", "outcome", notes=notes)
        return standalone

    def _list_anonymous_votes(self) -> Iterator[Record]:
        """Yield the record of each anonymous vote, with its reason added under the key `reason`.

        Newer versions of Loomio store these votes and their reasons in two tables of their own.
        """
        reasons = {
            get_text(record, "anonymous_ballot_id"): get_text(record, "body")
            for record in self._records.get("legacy_anonymous_vote_reasons", ())
        }
        for ballot in self._records.get("anonymous_ballots", ()):
            yield {**ballot, "reason": reasons.get(get_id(ballot), "")}

    def _add_vote(self, poll: _Key, wording: LoomioPoll, stance: Record, choices: Sequence[Record]) -> None:
        """Add a vote with its reason as a post. Votes without a reason appear only in the poll's totals.

        poll: the key of the poll.
        stance: Loomio's record of the vote.
        """
        key = ("Stance", get_id(stance))
        reason = "" if wording.hides_votes or _is_withdrawn(stance) else self._read_body(key, stance, "reason")
        if not reason:
            self._answers.setdefault(poll, []).append(key)  # Comments can still reply to this vote.
            self._order[key] = (get_text(stance, "created_at"), get_number(stance, "id"))
            return
        choice, notes = ("", ["none"]) if stance.get("none_of_the_above") else wording.format_vote(choices)
        if shorten_title(choice) != choice:
            reason = f"{choice}\n\n{reason}"
            choice = ""
        notes += [] if stance.get("latest", True) else ["changed"]
        self._add_post(key, poll, stance, reason, "participant_id", "vote", choice, notes)

    def _add_comments(self, roots: Mapping[_Key, object]) -> None:
        comments = {("Comment", get_id(comment)): comment for comment in self._records.get("comments", ())}
        known = {*comments, *self._posts, *self._order}
        threads = self._map_thread_ids()
        for key, comment in comments.items():
            # Without a `parent_type`, the parent is a comment.
            parent = (get_text(comment, "parent_type") or "Comment", get_text(comment, "parent_id"))
            if parent not in known and parent not in self._deleted:
                parent = ("Discussion", get_text(comment, "discussion_id"))
            if parent not in known and parent not in self._deleted:
                thread = get_text(comment, "topic_id") or threads.get(key, "")
                parent = self._roots_by_topic.get(thread, ("Discussion", thread))
            if comment.get("discarded_at"):
                self._deleted.add(key)
                self._answers.setdefault(parent, []).append(key)  # Replies to a deleted comment are kept.
                self._order[key] = (get_text(comment, "created_at"), get_number(comment, "id"))
            else:
                author = "user_id" if "user_id" in comment else "author_id"
                self._add_post(key, parent, comment, self._read_body(key, comment, "body"), author)
        reached = {key for root in roots for key, _ in self._walk(root)}
        self._deleted |= {
            key for root in self._deleted if root[0] != "Comment" for key, _ in self._walk(root)
        } - reached
        self._source.left_out["deleted"] = len(self._deleted)
        self._source.left_out["lost"] = len(comments.keys() - reached - self._deleted)

    def _map_thread_ids(self) -> dict[_Key, str]:
        """Map each record, such as `("Comment", "17")`, to the id of its Loomio topic or discussion."""
        threads = {}
        for record in self._records.get("events", ()):
            if "discussion_id" in record:
                threads[get_text(record, "eventable_type"), get_text(record, "eventable_id")] = get_text(
                    record, "discussion_id"
                )
        for record in self._records.get("topic_items", ()):
            threads[get_text(record, "itemable_type"), get_text(record, "itemable_id")] = get_text(record, "topic_id")
        return threads

    def _add_post(
        self,
        key: _Key,
        parent: _Key | None,
        record: Record,
        text: str,
        author: str,
        kind: str = "",
        title: str = "",
        notes: Sequence[str] = (),
    ) -> None:
        user = self._users.get(get_text(record, author), {})
        name = get_text(user, "name") or get_text(user, "username") or get_text(record, "author_name")
        time = _format_time(get_text(record, "cast_at") or get_text(record, "created_at"))
        self._posts[key] = ArchivedPost(
            text,
            shorten_title(name),
            time,
            0,
            kind,
            shorten_title(title),
            f"{key[0].lower()} {key[1][:_MAX_ID]}",
            notes=tuple(notes),
        )
        self._order[key] = (get_text(record, "created_at"), get_number(record, "id"))
        if parent is not None:
            self._answers.setdefault(parent, []).append(key)

    def _read_body(self, key: _Key, record: Record, field: str) -> str:
        """Return a field of a Loomio record as plain text, followed by a line `[name]` for each attached file."""
        text = get_text(record, field)
        markup = get_text(record, f"{field}_format") or ("html" if text.lstrip().startswith("<") else "md")
        plain = convert_html(text) if markup == "html" else convert_markdown(text)
        files = "\n".join(f"[{name}]" for name in self._files.get(key, ()))
        return "\n\n".join(filter(None, [plain, files]))

    def _collect_files(self) -> dict[_Key, list[str]]:
        """Map the key of each record to the names of its attached files.

        An export does not contain the files themselves.
        """
        files: dict[_Key, dict[str, None]] = {}
        for record in self._records.get("attachments", ()):
            files.setdefault((get_text(record, "record_type"), get_text(record, "record_id")), {})[
                get_text(record, "filename")
            ] = None
        for record in self._records.get("documents", ()):
            files.setdefault((get_text(record, "model_type"), get_text(record, "model_id")), {})[
                get_text(record, "title")
            ] = None
        kinds = {
            "discussions": "Discussion",
            "comments": "Comment",
            "polls": "Poll",
            "outcomes": "Outcome",
            "stances": "Stance",
        }
        for table, kind in kinds.items():
            for record in self._records.get(table, ()):
                attached = record.get("attachments")
                for file in attached if isinstance(attached, list) else ():
                    if isinstance(file, dict):
                        files.setdefault((kind, get_id(record)), {})[get_text(file, "filename")] = None
        post_kinds = ("Discussion", "Comment", "Poll", "Outcome", "Stance")
        return {
            key: [collapse_spaces(name) for name in names if name.strip()]
            for key, names in files.items()
            if key[0] in post_kinds
        }

    def _build_entry(self, root: _Key, record: Record) -> ArchiveEntry:
        posts = [
            msgspec.structs.replace(self._posts[key], depth=depth)
            for key, depth in self._walk(root)
            if key in self._posts
        ]
        title = (
            get_text(record, "title") or next((post.text for post in posts if post.text), "")[:80] or posts[0].time[:10]
        )
        source = f"loomio {root[0].lower()} {get_text(record, 'key') or root[1]}"
        return ArchiveEntry(shorten_title(title), source, posts)

    def _walk(self, root: _Key) -> Iterator[tuple[_Key, int]]:
        """Yield `(key, depth)` for the discussion or poll `root` and for all replies below it, in reading order.

        A key is a record's type and id, such as `("Comment", "17")`. Deleted posts do not increase the depth.
        """
        seen = {root}
        stack = [(root, 0)]
        while stack:
            key, depth = stack.pop()
            yield key, depth
            replies = [reply for reply in self._answers.get(key, ()) if reply not in seen]
            seen.update(replies)
            reply_depth = depth + (key in self._posts)
            stack += [
                (reply, reply_depth) for reply in sorted(replies, key=lambda reply: self._order[reply], reverse=True)
            ]

    def _list_people(self) -> tuple[list[str], list[str]]:
        """Return the names of the current members, and those of former members and deactivated users.
        Bots are left out.
        """
        # Both are keyed by user, since two people can have the same name.
        current = dict[str, str]()
        former = dict[str, str]()
        for membership in self._records.get("memberships", ()):
            user = self._users.get(get_text(membership, "user_id"), {})
            is_gone = membership.get("archived_at") or membership.get("revoked_at") or user.get("deactivated_at")
            name = shorten_title(get_text(user, "name") or get_text(membership, "user_name"))
            if name and not user.get("bot"):
                (former if is_gone else current)[get_text(membership, "user_id") or name] = name
        return list(current.values()), [name for id, name in former.items() if id not in current]


def _format_time(text: str) -> str:
    """Convert a database timestamp to ISO 8601, to the minute. Empty if the text is not a timestamp."""
    match = re.match(r"(\d{4}-\d{2}-\d{2})(?:[T ](\d{2}:\d{2}))?", text, re.ASCII)
    if match is None or match[1].startswith("0"):
        return ""
    return f"{match[1]}T{match[2]}Z" if match[2] else match[1]


def _hide_voter(stance: Record, poll: Record) -> Record:
    """Return a vote in an anonymous poll without its voter and its time. The export can contain both."""
    kept = {name: value for name, value in stance.items() if name not in ("participant_id", "author_name", "cast_at")}
    return {**kept, "created_at": get_text(poll, "created_at")}


def _is_withdrawn(stance: Record) -> bool:
    """Return whether a vote was withdrawn, or its reason was removed by an administrator."""
    return bool(stance.get("revoked_at") or stance.get("redacted_at"))


def _is_counted(stance: Record) -> bool:
    """Return whether a vote is its voter's latest, and was not withdrawn."""
    return bool(stance.get("latest", True)) and not stance.get("revoked_at")
