"""Scenes that fill a council with look-alikes, and yield a script's requests.

The script names what it means in full. But that may be missing, as if it had not arrived or were gone.
"""

from datetime import datetime, timedelta
from functools import partial

from folkmoot.views.schemas import AgreeingAnswer
from folkmoot.views.schemas.votes import CastDraft

from .council import QUICK, describe_vote
from .laws import Request
from .look_alikes import COMMITTEES, COUNCILS, HOURS, OPTIONS, PARTS, TITLES

_RULES = {
    "approval/1": ("{}", lambda index: [index], lambda name: [name]),
    "irv/1": ("{}", lambda index: [[index]], lambda name: [[name]]),
    "score/1": ("{}=2", lambda index: [2 if one == index else None for one in range(3)], lambda name: {name: 2}),
}
"""For each counting rule: the text, the signed data and the library's value of a vote for one of three options."""


def _request_named(label, act, meant):
    """Return a request that has to work if what it names exists, and has to be refused otherwise."""
    return Request(label, act, meant, is_clear=meant is not None)


def name_titles(council):
    """Each title is that of a vote, of a proposal, or of nothing."""
    chance = council.chance
    for group in chance.sample(TITLES, 2):
        titles = chance.sample(group, len(group))
        ballots = {title: council.open_ballot(title) for title in titles[: chance.randint(1, 2)]}
        proposals = {titles[2]: council.author.propose(titles[2], "So be it.")}
        for title in titles:
            typed = chance.choice((title, title.upper()))
            answer = chance.choice(("yes", "no"))
            vote = describe_vote(ballots[title], answer) if title in ballots else None
            yield _request_named("title", (*chance.choice((["vote"], ["ballot", "cast"])), typed, answer), vote)
            yield _request_named(
                "title", ("assent", typed), ("adopt", proposals[title]) if title in proposals else None
            )
            item = (ballots | proposals).get(title)
            yield _request_named("title", ("comment", typed, "--text", typed), item and ("comment", item))
        for title, ballot in ballots.items():
            vote = describe_vote(ballot, "abstain")
            yield _request_named("id", ("vote", ballot[:16], "abstain"), vote)
            yield Request("short answer", ("vote", title, "abs"), None, offered=(vote,))


def shorten_titles(council):
    """A part of a title fits only one vote, and is also the text of other arguments."""
    title, part = council.chance.choice(PARTS)
    ballot = council.open_ballot(title)
    vote = describe_vote(ballot, "yes")
    yield Request("part", ("vote", part, "yes"), None, offered=(vote,))
    yield Request("parts", ("ballot", "cast", part, "y", "--reason", part), None, offered=(vote,))
    yield Request("part", ("comment", part, f"--text={part}"), None, offered=(("comment", ballot),))


def name_members(council):
    """Two of four similar names are those of members."""
    memberships = {one["name"]: one["membership"] for one in council.script.get("/roll")}
    for name in council.member_names:
        yield _request_named("member", ("remove", name), ("remove", memberships[name]) if name in memberships else None)


def name_committees(council):
    """One or two of four similar names are those of committees."""
    group = council.chance.choice(COMMITTEES)
    formed = council.chance.sample(group, council.chance.randint(1, 2))
    for name in formed:
        council.decide(lambda member, name=name: member.form_committee(name, "Plants", [council.people["ben"]]))
    for name in group:
        meant = ("dissolve", name) if name in formed else None
        yield _request_named("committee", ("committee", "dissolve", name), meant)
        yield _request_named(f"end_committee({name!r})", partial(council.script.end_committee, name), meant)


def name_councils(council):
    """Ben is in a second council, whose name is like that of the first. Each has a vote with the same title."""
    ben = council.people["ben"]
    name = council.chance.choice(COUNCILS)
    other = ben.at(ben.found(name, durations=QUICK, size={"min": 1, "reason": "a test"}))
    ballots = {"Mill": council.open_ballot("A pump"), name: council.open_ballot("A pump", other)}
    for typed, ballot in ballots.items():
        yield _request_named("council", ("vote", "A pump", "no", "-c", typed), describe_vote(ballot, "no"))
    yield Request("no council", ("vote", "A pump", "no"), None)


def name_options(council):
    """Three of five similar names are options."""
    chance = council.chance
    for number, group in enumerate(chance.sample(OPTIONS, 2)):
        options = chance.sample(group, 3)
        rule = chance.choice(sorted(_RULES))
        settings = {"best": 5} if rule == "score/1" else {}
        ballot = council.open_ballot(f"Choice {number}", options=options, rule=rule, settings=settings)
        for word in (*group, f"#{chance.randint(1, 3)}"):
            yield from _request_option(council, ballot, rule, options, word)


def _request_option(council, ballot, rule, options, word):
    form, build_choice, build_value = _RULES[rule]
    votes = [describe_vote(ballot, build_choice(index)) for index in range(len(options))]
    begun = [index for index, name in enumerate(options) if name.startswith(f"{word} ")]
    meanings = dict(zip(("#1", "#2", "#3", *options), votes * 2, strict=True))
    if len(begun) == 1 and word == str(begun[0] + 1):  # Both readings of this number are the same option.
        meanings.setdefault(word, votes[begun[0]])
    vote = meanings.get(word)
    label = f"{word!r} among {options} under {rule}"
    yield _request_named(f"the library: {label}", partial(council.script.vote, ballot, build_value(word)), vote)
    text = form.format(word)
    # A text with separators may have a second reading, and so be refused. A missing name can even be a valid tie.
    is_plain = set(word).isdisjoint(",=>") and f"{word} = 2" not in options
    if vote is not None or "=" not in word:
        is_clear = vote is not None and is_plain
        offered = tuple(votes[index] for index in begun if is_plain)
        yield Request(label, ("vote", ballot, *["--"] * text.startswith("-"), text), vote, is_clear, offered)
        yield Request(f"the API: {label}", partial(_draft_vote, council, ballot, text), vote, is_clear)


def _draft_vote(council, ballot, text):
    asked = {"membership": council.script.me.membership, "answer": text}
    draft = council.home.client().post(f"/v1/councils/{council.id}/ballots/{ballot}/draft", asked, CastDraft)
    return describe_vote(ballot, draft.choice)


def name_hours(council):
    """An hour has one reading, or two."""
    day = datetime.now().replace(hour=0, minute=0, second=0, microsecond=0) + timedelta(days=9)  # noqa: DTZ005  # Local time is intended.
    for form, shift in council.chance.sample(HOURS, 4):
        hour = council.chance.randint(5, 9)
        minute = 30 if form.endswith(":30") else 0
        ends = {one: ("open", round(day.replace(hour=hour + one, minute=minute).timestamp()) * 1000) for one in (0, 12)}
        typed = f"{day:%Y-%m-%d} {form.format(hour)}"
        option = council.chance.choice((["--deadline", typed], [f"--deadline={typed}"]))
        act = ("ballot", "open", typed, *option)
        yield Request("hour", act, ends.get(shift), is_clear=shift is not None, offered=tuple(ends.values()))


def name_versions(council):
    """The author revises a proposal, a neighbour rivals it, or both do. The script means the author's text."""
    chance = council.chance
    for number, writers in enumerate(chance.sample(("", "a", "r", "ar", "ra", "rr"), 3)):
        title = f"Lease {number}"
        proposal = council.author.propose(title, "The rent is 400.")
        text = proposal
        for turn, writer in enumerate(writers):
            name = list(council.people)[1 if writer == "a" else 2]
            rent = 400 + turn + 1 if writer == "a" else 900 + turn
            words = ("amend", text, "--text", f"The rent is {rent}.", "--json")
            version = _amend(council, name, words)
            text = version if writer == "a" else text
        meant = ("adopt", text)
        label = f"versions by {writers!r}"
        is_clear = "r" not in writers
        yield Request(f"the API: {label}", partial(_plan_assent, council, proposal), meant, is_clear)
        yield Request(label, ("assent", chance.choice((title, proposal))), meant, is_clear, (meant,))
        yield _request_named(label, ("assent", title, "--version", text), meant)
        yield _request_named(f"the library: {label}", partial(council.script.assent, text), meant)


def attach_closing(council):
    """A text has the closing of the accounts attached, of which the script knows nothing."""
    proposal = council.author.propose("A bench", "Of larch.")
    council.author.sign("book.close", on=proposal, balances=council.chance.randbytes(32))
    ballot = council.open_ballot("Build it?", adopts=proposal)
    yield Request("attached", ("vote", ballot, "yes"), None, offered=(describe_vote(ballot, "yes"),))
    yield Request("attached: the library's vote", partial(council.script.vote, ballot, "yes"), None)
    yield _request_named("attached", ("vote", ballot, "no"), describe_vote(ballot, "no"))
    proposal = council.author.propose("A table", "Of oak.")
    council.author.sign("book.close", on=proposal, balances=council.chance.randbytes(32))
    yield Request("attached: the library's assent", partial(council.script.assent, proposal), None)
    yield Request("attached", ("assent", "A table"), None, offered=(("adopt", proposal),))


def _amend(council, name, words):
    done = council.home.moot("--as", name, *words)
    assert done.code == 0, done.err
    return done.json["version"]


def _plan_assent(council, proposal):
    path = f"/v1/councils/{council.id}/agreeing/{proposal}"
    plan = council.home.client().get(path, AgreeingAnswer, membership=council.script.me.membership, check="true")
    return "adopt", plan.version


def cast_void_votes(council):
    """Ben is Mill's delegate. He votes freely, under an instruction, after his recall, and after a deadline."""
    chance = council.chance
    ben, author, _ = council.people.values()
    valley = author.found("Valley", template="federation", durations=QUICK, size={"min": 1, "reason": "a test"})
    invitation = author.at(valley).invite_councils()
    council.decide(lambda member: member.federate(invitation))
    offer = ben.stand(council.id, valley)
    council.decide(lambda member: member.mandate(offer))
    founder = author.at(valley)
    founder.wait_for(*founder.seat(council.id))
    council.wait_until(lambda: _is_speaking(founder))
    delegate = ben.at(valley)

    def vote(label, program, ballot, answer, counts):
        meant = describe_vote(ballot, answer) if counts else None
        flags = chance.choice(([], ["--json"], ["--yes"]))
        command = (*chance.choice((["vote"], ["ballot", "cast"])), ballot, answer, *flags)
        for act in (command, partial(program.vote, ballot, answer)):
            yield Request(label, act, meant, is_clear=counts, law="void")

    instructed, free = (council.open_ballot(title, founder) for title in ("A ferry", "A bridge"))
    told, other = chance.sample(("yes", "no", "abstain"), 2)
    yield from vote("free", delegate, instructed, other, True)
    council.decide(lambda member: member.instruct(instructed, told))
    council.wait_until(
        lambda: any(one["seat"]["says"] for one in founder.get(f"/ballots/{instructed}")["votes"] if one["seat"])
    )
    yield from vote("against the instruction", delegate, instructed, other, False)
    yield from vote("as instructed", delegate, instructed, told, True)
    council.decide(lambda member: member.recall(ben.id, valley))
    council.wait_until(lambda: not _is_speaking(founder))
    yield from vote("recalled", delegate, free, told, False)
    late = council.open_ballot("A stove", lasts="5m")
    for member in (council.script, council.author, council.rival):  # Otherwise the vote could be extended.
        member.vote(late, told)
    council.clock.reach(council.script.get(f"/ballots/{late}")["deadline"])
    council.wait_until(lambda: council.script.get(f"/ballots/{late}")["state"] == "certified")
    yield from vote("late", council.script, late, other, False)


def _is_speaking(founder):
    return any(one["state"] == "speaks" for one in founder.get("/voices"))


SCENES = {
    "titles": name_titles,
    "parts": shorten_titles,
    "members": name_members,
    "committees": name_committees,
    "options": name_options,
    "hours": name_hours,
    "versions": name_versions,
    "attachments": attach_closing,
    "councils": name_councils,
    "void": cast_void_votes,
}
"""In the order in which they are played. Only the last two give Ben further councils."""
