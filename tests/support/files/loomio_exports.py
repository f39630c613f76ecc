"""Exports of Loomio as its versions write them (`GroupExportService`), with the odd content of real groups.

To write one to a file: `python -m tests.support.files.loomio_exports --threads 300 --version 2026 mill.json`.
"""

import argparse
import json
from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random
from typing import Any, Final, Literal

__all__ = ["VERSIONS", "Export", "write_export"]

Version = Literal["2019", "2024", "2026"]
VERSIONS: Final[tuple[Version, ...]] = ("2019", "2024", "2026")
"""The versions of Loomio, a website for group decisions, whose export format can be written. 2019: an answer names what
it answers with `parent_id` alone. 2024: also with `parent_type`. 2026: discussions and polls belong to topics.
"""

_NAMES = [
    "Ana",
    "Ben",
    "Cleo",
    "Dov",
    "Eva",
    "Finn",
    "Grace",
    "Hana",
    "Ivo",
    "Jun",
    "Kofi",
    "Lea",
    "Miro",
    "Noor",
    "Olga",
    "Pavel",
    "Quinn",
    "Rosa",
    "Sami",
    "Tala",
]
_SUBJECTS: Final = (
    "Roof of the barn", "Who waters the garden?", "Neue Fenster für Haus 3", "Budget commun 2021", "¿Cambiamos de banco?", "Réparer la chaudière",
    "庭の水やり", "Сад и огород", "ميزانية المطبخ", "Zmiana regulaminu", "Bikes in the hallway", "Summer party",
)  # fmt: skip
_SENTENCES: Final = (
    "I think we should ask three companies first.", "Das finde ich zu teuer.", "Je suis d'accord avec Ana.", "What about the old one?",
    "The offer is 4,200 € & includes the pipes.", "Можно подождать до весны.", "No tengo tiempo antes de junio.", "それでいいと思います。", "2 < 3, so let's wait.",
)  # fmt: skip


class Export:
    """The records of one export.

    version: the Loomio version that wrote it.
    odd: whether it has deleted users, empty titles, private subgroups and the like.
    """

    def __init__(self, threads: int, version: Version = "2026", seed: int = 1, *, odd: bool = True) -> None:
        self.lines: list[dict[str, Any]] = []
        self._version, self._odd, self._chance, self._last = version, odd, Random(seed), 0
        self._time = datetime(2016, 3, 1, 9, tzinfo=UTC)
        self._add(
            "groups",
            id=1,
            name="Mill Lane",
            full_name="Mill Lane",
            parent_id=None,
            key="mill",
            description="<p>Our house</p>",
            **self._build_type_field("FormalGroup"),
        )
        self._add(
            "groups",
            id=2,
            name="Garden",
            full_name="Mill Lane - Garden",
            parent_id=1,
            parent_members_can_see_discussions=True,
            **self._build_type_field("FormalGroup"),
        )
        self._add(
            "groups",
            id=3,
            name="Conflicts",
            full_name="Mill Lane - Conflicts",
            parent_id=1,
            parent_members_can_see_discussions=False,
            **self._build_type_field("FormalGroup"),
        )
        for number, name in enumerate(_NAMES, 1):
            gone = odd and number == 7
            self._add(
                "users",
                id=number,
                name=None if gone else name,
                username=None if gone else name.lower(),
                email=None if gone else f"{name.lower()}@example.org",
                deactivated_at=self._now() if gone else None,
            )
            self._add(
                "memberships",
                id=number,
                group_id=1,
                user_id=number,
                accepted_at=self._now(),
                revoked_at=None,
                admin=number == 1,
            )
        for _ in range(threads):
            self._add_thread()

    def encode(self) -> bytes:
        """Return the file."""
        return "".join(json.dumps(one, ensure_ascii=False, separators=(",", ":")) + "\n" for one in self.lines).encode()

    def _add(self, table: str, **record: Any) -> int:
        self._last += 1
        record = {"id": self._last, "created_at": self._now(), "updated_at": self._now(), **record}
        self.lines.append({"table": table, "record": record})
        return int(record["id"])

    def _build_type_field(self, name: str) -> dict[str, str]:
        return {"type": name} if self._version == "2019" else {}

    def _now(self) -> str:
        self._time += timedelta(minutes=self._chance.randrange(1, 90))
        return self._time.isoformat(timespec="milliseconds").replace("+00:00", "Z")

    def _pick_author(self) -> int:
        return self._chance.randrange(1, len(_NAMES) + 1) if not self._odd or self._chance.random() > 0.02 else 999

    def _generate_text(self) -> tuple[str, str]:
        """Return a text and its format."""
        lines = self._chance.choices(_SENTENCES, k=self._chance.randrange(1, 6))
        if self._chance.random() < 0.5:
            return "".join(f"<p>{line.replace('&', '&amp;').replace('<', '&lt;')}</p>" for line in lines), "html"
        return "\n\n".join([f"**{lines[0]}** see [the offer](https://example.org/offer)", *lines[1:]]), "md"

    def _add_thread(self) -> None:
        chance, odd = self._chance, self._odd
        text, text_format = self._generate_text()
        group = chance.choices((1, 2, 3), (8, 1, 1))[0] if odd else 1
        number = self._last + 1
        title = None if odd and chance.random() < 0.02 else f"{chance.choice(_SUBJECTS)} {number}"
        deleted = self._now() if odd and chance.random() < 0.02 else None
        topic = 500_000 + number
        place = {"topic_id": topic} if self._version == "2026" else {"group_id": group}
        discussion = self._add("discussions", title=title, key=f"k{number}", description=text, description_format=text_format, author_id=self._pick_author(), discarded_at=deleted, attachments=[], **place)  # fmt: skip
        if self._version == "2026":
            self._add(
                "topics",
                id=topic,
                group_id=group,
                topicable_type="Discussion",
                topicable_id=discussion,
                discarded_at=None,
            )
        parents = [("Discussion", discussion)]
        for _ in range(chance.choice((0, 1, 3, 5, 8)) if not odd or chance.random() > 0.01 else 300):
            parents.append(("Comment", self._add_comment(discussion, *chance.choice(parents))))
        if chance.random() < 0.4:
            self._add_poll(discussion, place)
        for reader in range(1, len(_NAMES) + 1):
            self._add(
                "notifications",
                user_id=reader,
                event_id=number,
                url=f"/d/k{number}",
                translation_values={"title": title},
            )

    def _add_comment(self, discussion: int, parent_type: str, parent: int) -> int:
        text, text_format = self._generate_text()
        files = [{"filename": "offer.pdf", "byte_size": 90_000}] if self._chance.random() < 0.05 else []
        deleted = self._now() if self._odd and self._chance.random() < 0.02 else None
        where: dict[str, Any] = {"parent_type": parent_type, "parent_id": parent}
        if self._version == "2019":
            where = {"discussion_id": discussion, "parent_id": parent if parent_type == "Comment" else None}
        elif self._version == "2024":
            where["discussion_id"] = discussion
        return self._add("comments", body=text, body_format=text_format, user_id=self._pick_author(), discarded_at=deleted, attachments=files, **where)  # fmt: skip

    def _add_poll(self, discussion: int, place: dict[str, int]) -> None:
        text, text_format = self._generate_text()
        where = place if self._version == "2026" else {**place, "discussion_id": discussion}
        poll = self._add("polls", title=f"Shall we? {discussion}", details=text, details_format=text_format, author_id=self._pick_author(), poll_type="proposal", key=f"p{discussion}", closed_at=self._now(), attachments=[], **where)  # fmt: skip
        options = [
            self._add(
                "poll_options",
                poll_id=poll,
                name=name,
                priority=place,
                **({} if self._version == "2019" else {"total_score": score}),
                **({} if self._version == "2019" else {"voter_count": score}),
            )
            for place, (name, score) in enumerate((("agree", 9), ("abstain", 2), ("disagree", 1)))
        ]
        for voter in range(1, 13):
            reason, text_format = self._generate_text() if voter % 4 == 0 else ("", "md")
            stance = self._add(
                "stances",
                poll_id=poll,
                participant_id=voter,
                reason=reason,
                reason_format=text_format,
                latest=True,
                cast_at=self._now(),
            )
            self._add("stance_choices", stance_id=stance, poll_option_id=self._chance.choice(options), score=1)
        self._add(
            "outcomes",
            poll_id=poll,
            statement=f"<p>We do it. Outcome {discussion}</p>",
            statement_format="html",
            author_id=1,
            latest=True,
        )


def write_export(threads: int, version: Version = "2026", seed: int = 1, *, odd: bool = True) -> bytes:
    """Return an export with this many discussions."""
    return Export(threads, version, seed, odd=odd).encode()


if __name__ == "__main__":
    asked = argparse.ArgumentParser(description=__doc__)
    asked.add_argument("--threads", type=int, default=300)
    asked.add_argument("--version", choices=VERSIONS, default="2026")
    asked.add_argument("--seed", type=int, default=1)
    asked.add_argument("file", type=Path)
    given = asked.parse_args()
    given.file.write_bytes(write_export(given.threads, given.version, given.seed))
