"""Compute the final state of a council's questions, lists, meetings, orders and rotas for test vectors.

Tellers do not sign this state, since these subjects decide nothing.
"""

from collections.abc import Iterable
from typing import Any

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import is_about_people
from folkmoot_protocol.council.household.meetings import compute_minutes_digest
from folkmoot_protocol.council.household.rota_lists import list_shifts
from folkmoot_protocol.council.operations.meetings import Note

__all__ = ["final_subject_states"]


def final_subject_states(council: Council) -> dict[str, Any]:
    """Return the final state of each subject that occurs in the council's log, such as questions or meetings."""
    states = {
        "questions": _describe_questions(council),
        "ideas": _describe_ideas(council),
        "items": _items(council),
        "archives": _describe_archives(council),
        "meetings": _describe_meetings(council),
        "points": _list_open_points(council),
        "orders": _describe_orders(council),
        "tasks": {task: council.rota.sort_of(task) for task in council.rota.tasks()},
        "shifts": [
            [str(shift.day), shift.task, shift.of.hex(), shift.number, None if shift.who is None else shift.who.hex()]
            for shift in list_shifts(council)
        ],
        **_describe_annotations(council),
    }
    return {subject: state for subject, state in states.items() if state}


def _format_ids(operations: Iterable[bytes]) -> list[str]:
    return [one.hex() for one in operations]


def _describe_questions(council: Council) -> dict[str, Any]:
    return {
        question.id.hex(): {
            "until": question.until,
            "back": question.back,
            "says": {
                who.hex(): [list(answer) for answer in sorted(says.items())]
                for who, says in sorted(question.says.items())
                if who in council.head.members
            },
        }
        for question in council.quick.all()
    }


def _describe_ideas(council: Council) -> dict[str, Any]:
    people = {who for who, member in council.head.members.items() if member.seat is None}
    states = {}
    for question in council.ideas.all():
        erased = {idea.id for idea in question.ideas.values() if idea.body.title in council.erased(idea.id)}
        entered = question.list_entered(erased)
        marks = question.collect_marks(entered, people)
        states[question.id.hex()] = {
            "until": question.until,
            "back": question.back or question.asked.title in council.erased(question.id),
            "entered": _format_ids(idea.id for idea in entered),
            "replaced": sorted(_format_ids(question.find_successors(erased))),
            "marks": {
                on.hex(): {who.hex(): mark for who, mark in sorted(by_member.items())}
                for on, by_member in marks.items()
            },
        }
    return states


def _items(council: Council) -> dict[str, Any]:
    return {
        item.id.hex(): {"to": item.added.to, "who": None if item.who is None else item.who.hex(), "gone": item.is_gone}
        for item in council.lists.all()
    }


def _describe_archives(council: Council) -> dict[str, Any]:
    return {
        archive.id.hex(): {
            f"{entry} {page}": [stored.operation.hex(), stored.text, stored.day]
            for (entry, page), stored in archive.pages.items()
        }
        for archive in council.archives.all()
    }


def _describe_meetings(council: Council) -> dict[str, Any]:
    return {
        meeting.id.hex(): {
            "at": None if meeting.off else meeting.at,
            "where": None if meeting.where is None else [meeting.where[0].hex(), meeting.where[1]],
            "replies": sorted(_format_ids(entry.id for entry in meeting.replies)),
            "notes": _format_ids(note.id for note in meeting.notes),
            "saw": compute_minutes_digest(meeting.notes).hex(),
            "begun": _format_ids(entry.id for entry in meeting.begun),
            "held": None if meeting.held is None else meeting.held.id.hex(),
            "attests": sorted(_format_ids(entry.id for entry in meeting.attests)),
        }
        for meeting in council.meetings.all()
    }


def _list_open_points(council: Council) -> list[str]:
    """Return the ids of points on the agenda that no minutes mention yet."""
    noted = {entry.body.about for entry in council.meetings.operations.values() if isinstance(entry.body, Note)}
    return _format_ids(point.id for point in council.meetings.points() if point.id not in noted)


def _describe_orders(council: Council) -> dict[str, Any]:
    states = {}
    for order in council.orders.all():
        parts = order.parts()
        states[order.id.hex()] = {
            "until": order.until,
            "sent": None if order.sent is None else order.sent.id.hex(),
            "packs": parts.packs,
            "gets": {who.hex(): counts for who, counts in sorted(parts.gets.items()) if any(counts)},
            "pays": {who.hex(): amount for who, amount in sorted(parts.pays.items()) if amount},
        }
    return states


def _describe_annotations(council: Council) -> dict[str, Any]:
    """Return the annotations on proposals and ballots. Those on a proposal's versions are listed under the proposal."""
    annotations, discussion, roll = council.annotations, council.discussion, council.head.members
    about = {id: tuple(proposal.versions) for id, proposal in discussion.proposals.items()}
    about |= {id: (id,) for id, ballot in council.ballot_box.ballots.items() if not is_about_people(ballot)}
    touched = {
        on.hex(): sorted(annotation.author.hex() for annotation in annotations.touched(*ids))
        for on, ids in about.items()
    }
    authors = {id: remark.author for id, remark in discussion.remarks.items()}
    authors |= {
        id: said.author
        for id, said in (
            annotations.operations | council.meetings.operations | council.ideas.operations | council.talks.operations
        ).items()
    }
    deeds = {}
    for on in [*discussion.proposal_of, *council.ballot_box.ballots]:
        if annotations.undertaken[on]:
            done = annotations.undertaking(on, roll=roll)
            deeds[on.hex()] = {
                "people": sorted(who.hex() for who in done.people if who in roll),
                "word": None if done.word is None else done.word.id.hex(),
            }
    owners = {id: proposal.author for id, proposal in discussion.proposals.items()}
    owners |= {id: ballot.opener for id, ballot in council.ballot_box.ballots.items()}
    rules = {on: annotations.classification(on, owner) for on, owner in owners.items() if annotations.classified[on]}
    files = {
        on.hex(): annotation.id.hex() for on in council.dag.ids if (annotation := annotations.names(on)) is not None
    }
    entries = {
        app.hex(): _format_ids(annotation.id for annotation, _ in annotations.entries(app))
        for app in discussion.proposals
    }
    edits = {
        on.hex(): _format_ids(one.id for one in annotations.edits(on))
        for on in discussion.remarks
        if annotations.edits(on)
    }
    suggestions = {
        on.hex(): _format_ids(one.id for one, _ in annotations.suggestions(on)) for on in annotations.suggested
    }
    likes = {on.hex(): sorted(_format_ids(annotations.likers(on, roll))) for on in authors}
    return {
        "talks": sorted(_format_ids(council.talks.operations)),
        "suggestions": suggestions,
        "likes": {on: who for on, who in likes.items() if who},
        "touched": {on: who for on, who in touched.items() if who},
        "folded": sorted(
            id.hex()
            for about in (annotations, council.ideas)
            for id, author in authors.items()
            if about.folding(id, author, roll)[1]
        ),
        "deeds": deeds,
        "rules": {on.hex(): annotation[1] for on, annotation in rules.items() if annotation is not None},
        "files": files,
        "edits": edits,
        "entries": {app: found for app, found in entries.items() if found},
    }
