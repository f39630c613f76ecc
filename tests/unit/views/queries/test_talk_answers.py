"""Tests of how talks and suggestions are found, named and listed."""

from pathlib import Path

from folkmoot.views.messages.operations import describe_operation
from folkmoot.views.queries.discussion.talk_answers import build_talk_answer, list_talk_lines
from folkmoot.views.queries.operations import find_title, resolve_operation
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.homes import open_service

ADA = Person("ada")


def write(world: World, kind: str, body: dict[str, object], *texts: str) -> bytes:
    deps = tuple(value for value in body.values() if isinstance(value, bytes))
    return world.say(ADA, kind, body, deps, texts=texts)


def test_talks_and_suggestions_have_titles(tmp_path: Path) -> None:
    world = World(founder=ADA)
    proposal = write(world, "proposal.open", {"title": 0, "text": 1}, "Buy paint", "Green.")
    suggestion = write(world, "proposal.suggest", {"on": proposal, "text": 0}, "Blue.")
    paint = write(world, "talk.open", {"title": 0}, "Paint")
    moles = write(world, "talk.open", {"title": 0, "text": 1}, "Moles", "They are back.")
    gone = write(world, "talk.open", {"title": 0}, "Oops")
    write(world, "talk.erase", {"operation": gone, "attachments": [0]})
    on_talk = write(world, "comment.write", {"on": moles, "text": 0}, "Again?")
    on_suggestion = write(world, "comment.write", {"on": suggestion, "text": 0}, "Why?")
    with open_service(tmp_path, world) as service:
        (council,) = service.councils.values()

        def resolve(query: str, kind: str | None = None) -> list[str]:
            return [match.id for match in resolve_operation(service, council, query, kind)]

        assert [find_title(service, council, id) for id in (suggestion, moles, gone)] == ["Buy paint", "Moles", None]
        assert resolve("mol") == [format_operation_id(moles)]
        assert resolve("Paint") == [format_operation_id(proposal)], "a talk takes no name from a proposal"
        assert resolve("Moles", "proposal") == resolve("Oops") == []
        assert [
            describe_operation(service, council, id, "").partition(" ")[2] for id in (moles, on_talk, on_suggestion)
        ] == ["began a talk about 'Moles'", "commented on 'Moles'", "commented on a suggestion for 'Buy paint'"]
        assert {line.title: line.comments for line in list_talk_lines(service, council)} == {"Paint": 0, "Moles": 1}
        answer = build_talk_answer(service, council, council.talks.operations[moles])
        assert (answer.text, [comment.text for comment in answer.comments]) == ("They are back.", ["Again?"])
        assert [build_talk_answer(service, council, council.talks.operations[id]).erased for id in (paint, gone)] == [
            False,
            True,
        ]
