"""Encode a choice of any rule as bytes of a fixed length, and decode it. Each option has one byte.

| the rule takes | the byte of an option                                        |
|----------------|--------------------------------------------------------------|
| a question     | (a single byte) the number of the answer                     |
| approvals      | 1 when approved                                              |
| grades         | 1 + the grade; 0 for none                                    |
| rankings       | the number of its tier, from 1; 0 when left out              |
| a budget       | the points                                                   |

Bytes that no correct program would write count as an empty choice, like a paper ballot with marks on it.
"""

from typing import Any, Literal

from .elliptic_curve_group import MESSAGE_SIZE

__all__ = ["ChoiceType", "count_points", "decode_choice", "encode_choice"]

ChoiceType = Literal["question", "approvals", "grades", "rankings", "budget"]


def count_points(options: int) -> int:
    """Return how many elliptic curve points are needed to encode one secret vote.

    options: the number of the ballot's options, or 0 for a question with fixed answers such as yes and no.
    """
    return -(-max(1, options) // MESSAGE_SIZE)


def encode_choice(sort: ChoiceType, answers: tuple[str, ...], options: int, choice: Any) -> bytes:
    """Encode a voter's choice with one byte for each option, padded to a length that depends only on `options`.

    sort: the type of the choice: `question`, `approvals`, `grades`, `rankings` or `budget`.
    answers: for the type `question`, the possible answers, such as yes and no.
    options: the number of options, 0 for the type `question`.
    """
    values = [0] * max(1, options)
    if sort == "question":
        values[0] = answers.index(choice)
    elif sort == "approvals":
        for option in choice:
            values[option] = 1
    elif sort == "grades":
        values = [0 if grade is None else grade + 1 for grade in choice]
    elif sort == "rankings":
        for number, tier in enumerate(choice, 1):
            for option in tier:
                values[option] = number
    else:
        for project, points in choice:
            values[project] = points
    return bytes(values).ljust(count_points(options) * MESSAGE_SIZE, b"\0")


def decode_choice(sort: ChoiceType, answers: tuple[str, ...], options: int, best: int, vote: bytes | None) -> Any:
    """Decode the bytes of a decrypted secret vote into the voter's choice.

    Return an empty choice (an abstention) if `encode_choice` never returns these bytes.

    sort: the type of the choice, such as `rankings`.
    answers: the possible answers to a question.
    options: the number of options.
    best: the best grade.
    vote: the decrypted bytes, or None if they could not be recovered.
    """
    values = list((vote or b"")[: max(1, options)])
    choice: Any = None
    if sort == "question":
        choice = answers[values[0]] if values and values[0] < len(answers) else None
    elif sort == "approvals":
        choice = [option for option, value in enumerate(values) if value]
    elif sort == "grades":
        choice = [value - 1 if 0 < value <= best + 1 else None for value in values]
    elif sort == "rankings":
        choice = [[o for o, value in enumerate(values) if value == tier] for tier in sorted(set(values) - {0})]
    else:
        choice = [[project, points] for project, points in enumerate(values) if points]
    if vote is None or choice is None or encode_choice(sort, answers, options, choice) != vote:
        return {"question": "abstain", "grades": [None] * options}.get(sort, [])
    return choice
